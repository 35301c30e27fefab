#include "actors/cluster/versions/upgrade_coordinator.hpp"

#include "actors/upgrades/version_file.hpp"

namespace caucus::cluster {

namespace {

/// Between rounds while no upgrade is under way. Only a node with an outdated program needs them.
constexpr int64_t idle_round_timeouts = 5;
/// Between rounds while an upgrade waits for a node or an operator.
constexpr int64_t waiting_round_ticks = 3;
/// After a start, commands wait so long for the nodes whose answers could allow the switch.
constexpr int64_t deciding_timeouts = 3;
/// A group without a leader delays a switch only so long, because it may be lost.
constexpr int64_t leaderless_timeouts = 10;

} // namespace

upgrade_coordinator::behavior_type upgrade_coordinator::make_behavior() {
  saved_changes_ = context_.programs->changes();
  return {[this](kinds_request) -> replies<kind_reports> {
            next_requests_.reports.push_back(responder<kind_reports>());
            begin_round();
            return later<kind_reports>();
          },
          [this](const upgrade_request& x) -> replies<uint64_t> {
            next_requests_.upgrades.emplace_back(x.key, responder<uint64_t>());
            begin_round();
            return later<uint64_t>();
          },
          [this](cluster_tick) { on_tick(); },
          [this](const version_demanded& x) {
            save(true);
            collect_lagging();
            if (lagging_.contains(x.group))
              switch_group(x.group);
            else if (x.is_for_commands)
              begin_round();
          }};
}

void upgrade_coordinator::on_exit() {
  requests_ = {};
  next_requests_ = {};
}

void upgrade_coordinator::on_tick() {
  const auto tick_ns = static_cast<int64_t>(context_.node.options.tick_ms) * 1'000'000;
  const auto pause_ns = !context_.programs->has_undecided()
                          ? context_.timeouts_ns(idle_round_timeouts)
                        : has_waiting_commands_ ? 0
                                                : waiting_round_ticks * tick_ns;
  if (now_ns() - round_began_ns_ >= pause_ns)
    begin_round();
  save(false);
  switch_led_groups();
  hand_over_to_old_nodes();
}

void upgrade_coordinator::begin_round() {
  if (answers_missing_ != 0)
    return;
  round_began_ns_ = now_ns();
  requests_ = std::exchange(next_requests_, {});
  const auto connected = context_.peers.registry->connected();
  std::erase_if(peers_, [&](const auto& x) { return !connected.contains(node_id{x.first}); });
  answers_missing_ = connected.size();
  for (const auto id : connected)
    ask_peer(id.value());
  if (connected.empty())
    end_round();
}

void upgrade_coordinator::ask_peer(uint64_t id) {
  auto& peer = peers_[id];
  peer.has_answered = false;
  ask<call_answer>(
    context_.rpc, rpc_request{id, {.what = peer.cursor}, context_.timeouts_ns(1)},
    expecting<upgrades::program_page>([this, id](result<upgrades::program_page> page) {
      const bool has_more = page && page->has_more;
      if (page)
        on_page(id, *std::move(page));
      if (has_more)
        ask_peer(id);
      else if (--answers_missing_ == 0)
        end_round();
    }));
}

void upgrade_coordinator::on_page(uint64_t id, upgrades::program_page page) {
  auto& peer = peers_.at(id);
  if (page.process != peer.cursor.process)
    peer.reports.clear();
  peer.cursor = {page.process, page.revision};
  peer.unswitched = std::move(page.unswitched);
  peer.defers = page.defers;
  peer.has_answered = true;
  std::erase_if(schemas_, [](const schema_ptr& x) { return x.use_count() == 1; });
  for (auto& x : page.reports) {
    context_.programs->adopt(x.key, x.agreed);
    auto& report = peer.reports[x.key] = {nullptr, upgrades::fingerprint(x.agreed)};
    if (!x.program)
      continue;
    const auto known =
      std::ranges::find_if(schemas_, [&](const schema_ptr& one) { return *one == *x.program; });
    report.program =
      known != schemas_.end()
        ? *known
        : schemas_.emplace_back(std::make_shared<const upgrades::program_schema>(*x.program));
  }
}

void upgrade_coordinator::end_round() {
  has_waiting_commands_ = false;
  auto undecided = context_.programs->undecided();
  for (const auto& x : undecided)
    decide(x);
  std::erase_if(notes_, [&](const auto& x) {
    return !std::ranges::binary_search(undecided, x.first, {}, &key_status::key);
  });
  const auto requests = std::exchange(requests_, {});
  for (const auto& [key, respond] : requests.upgrades)
    respond(finish(key));
  save(true);
  switch_led_groups();
  const auto reports = requests.reports.empty() ? kind_reports{} : report_all();
  for (const auto& respond : requests.reports)
    respond(reports);
  if (!next_requests_.upgrades.empty() || !next_requests_.reports.empty())
    begin_round();
}

int64_t upgrade_coordinator::deciding_time_ns(const key_status& x) const {
  // A first version waits no longer than an election takes. No command may fail for the wait.
  const bool is_first = x.agreed->record.serial == 0 && x.program->version == 1;
  const auto patience_ns =
    static_cast<int64_t>(context_.node.options.proposal_timeout_ms) * 1'000'000;
  return std::min(context_.timeouts_ns(is_first ? 1 : deciding_timeouts), patience_ns / 3);
}

void upgrade_coordinator::decide(key_status x) {
  const auto since_ns = notes_.try_emplace(x.key, key_notes{now_ns(), {}}).first->second.since_ns;
  const bool is_recent = now_ns() - since_ns < deciding_time_ns(x);
  const bool is_new =
    x.agreed->record.serial != 0 && upgrades::why_older(*x.program, x.agreed->record).empty();
  const bool awaits_leaders = now_ns() - since_ns < context_.timeouts_ns(leaderless_timeouts);
  x.unproven = is_new ? why_unproven(x, awaits_leaders) : "";
  context_.programs->set_unproven(x.key, x.unproven);
  const auto verdict = judge(x, false);
  has_waiting_commands_ = has_waiting_commands_ || (is_recent && !verdict.is_certain);
  context_.programs->take_verdict(x.key, verdict, is_recent);
  if (x.agreed->record.serial == 0)
    return;
  refuse_if_outdated(x);
  for (const auto& warning : warnings_of(x))
    if (notes_.at(x.key).logged.insert(warning).second)
      context_.node.log().warning("event=upgrade_hazard kind=" + x.key + " reason=\"" + warning
                                  + "\"");
  if (verdict.next)
    context_.node.log().info("event=version_switched kind=" + x.key
                             + " version=" + std::to_string(verdict.next->program.version));
  else if (verdict.is_certain && notes_.at(x.key).logged.insert(verdict.obstacle).second)
    context_.node.log().info("event=upgrade_waits kind=" + x.key + " reason=\"" + verdict.obstacle
                             + "\"");
}

upgrades::upgrade_verdict upgrade_coordinator::judge(const key_status& x, bool is_requested) const {
  const bool waits = !is_requested && is_deferred();
  auto nodes = nodes_of(x.key);
  if (x.agreed->record.serial == 0)
    omit_missing_founders(nodes);
  auto verdict = upgrades::decide_upgrade(x.agreed->record, programs_on(nodes, x), waits);
  if (!verdict.next)
    return verdict;
  if (auto why = why_node_cannot_decide(x); !why.empty())
    return {.obstacle = std::move(why), .is_certain = false};
  if (upgrades::is_own_actor_key(x.key))
    return verdict;
  // A node that starts may announce itself before its program has offered the kind.
  const auto all = context_.copy->all();
  context_.copy->for_each(x.key + "/", [&](const std::string&, const group_record& group) {
    for (const auto& at : group.places)
      if (is_placed(group.generation) && !all->is_gone(at.node))
        nodes.insert(at.node);
  });
  return upgrades::decide_upgrade(x.agreed->record, programs_on(nodes, x), waits);
}

void upgrade_coordinator::omit_missing_founders(node_set& nodes) const {
  const auto is_missing = [this](uint64_t id) { return context_.peers.is_unmet(node_id{id}); };
  const auto missing = static_cast<size_t>(std::ranges::count_if(nodes, is_missing));
  if (context_.peers.past->may_found() && 2 * missing < nodes.size())
    std::erase_if(nodes, is_missing);
}

bool upgrade_coordinator::is_deferred() const {
  const auto all = context_.copy->all();
  const auto says_so = [](const auto& x) { return x.second.has_answered && x.second.defers; };
  const auto has_said_so = [this](const auto& x) {
    return x.second.traits.defers_upgrades && !has_answered(x.first);
  };
  return context_.node.options.defer_upgrades || std::ranges::any_of(peers_, says_so)
         || std::ranges::any_of(all->nodes, has_said_so);
}

bool upgrade_coordinator::has_answered(uint64_t id) const {
  const auto peer = peers_.find(id);
  return id == context_.self() || (peer != peers_.end() && peer->second.has_answered);
}

std::string upgrade_coordinator::why_node_cannot_decide(const key_status& x) const {
  for (const auto& [id, peer] : peers_)
    if (!peer.has_answered) // It may know of a later decision.
      return node_name(id) + " doesn't answer";
  if (!x.unproven.empty())
    return x.unproven;
  if (!upgrades::is_own_actor_key(x.key))
    return context_.copy->status()->is_fresh() ? "" : "this node hasn't read the cluster's catalog";
  const auto members = context_.reports.board.members_of(x.key.substr(2));
  return members && members->is_member(context_.node.options.id)
           ? ""
           : "this node isn't a member of the group";
}

node_set upgrade_coordinator::nodes_of(const std::string& key) const {
  const auto all = context_.copy->all();
  const auto is_retired = [&](uint64_t id) {
    const auto* node = all->find(id);
    if (node == nullptr)
      return all->removed.contains(id);
    return all->is_gone(id) || (!node->stays() && node->replicas == 0 && !has_answered(id));
  };
  node_set nodes;
  if (const auto own = context_.programs->find(key); own && own->program)
    nodes.insert(context_.self());
  for (const auto& [id, peer] : peers_)
    if (const auto report = peer.reports.find(key);
        report != peer.reports.end() && report->second.program)
      nodes.insert(id);
  for (const auto& [id, node] : all->nodes)
    if (node.kinds.contains(key))
      nodes.insert(id);
  const auto members =
    upgrades::is_own_actor_key(key) ? context_.reports.board.members_of(key.substr(2)) : nullptr;
  if (members)
    for (const auto id : members->members())
      nodes.insert(id.value());
  std::erase_if(nodes, is_retired);
  return nodes;
}

std::vector<upgrades::node_program> upgrade_coordinator::programs_on(const node_set& nodes,
                                                                     const key_status& x) const {
  std::vector<upgrades::node_program> found;
  for (const auto id : nodes) {
    auto& one = found.emplace_back(upgrades::node_program{id});
    if (id == context_.self()) {
      one = {id, x.program.get(), true};
    } else if (has_answered(id)) {
      const auto& reports = peers_.at(id).reports;
      const auto report = reports.find(x.key);
      one = {id, report == reports.end() ? nullptr : report->second.program.get(), true};
    }
  }
  return found;
}

void upgrade_coordinator::refuse_if_outdated(const key_status& x) {
  const auto refusal =
    upgrades::program_registry::describe_refusal(x.key, *x.own, x.agreed->record);
  if (refusal.empty() || !notes_.at(x.key).logged.insert(refusal).second)
    return;
  context_.node.log().error("event=program_outdated reason=\"" + refusal + "\"");
  context_.reports.unready.set_outdated(refusal);
  if (!upgrades::is_own_actor_key(x.key))
    send(context_.reporter, kind_withdrawn{x.key});
}

void upgrade_coordinator::save(bool is_urgent) {
  const auto& programs = *context_.programs;
  const auto changes = programs.changes();
  const auto switches = programs.switches();
  // First records may come by the thousand, and refuse no program that has run here.
  if (is_urgent ? switches == saved_switches_
                : changes == saved_changes_ || now_ns() < next_save_ns_)
    return;
  saved_switches_ = switches;
  next_save_ns_ = now_ns() + context_.timeouts_ns(1);
  // After a failure, such as a full disk, a later tick tries again.
  if (upgrades::save_versions(context_.directory, context_.peers.registry->founding().id.value(),
                              programs))
    saved_changes_ = changes;
}

} // namespace caucus::cluster
