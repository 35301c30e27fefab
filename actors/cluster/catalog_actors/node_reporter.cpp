#include "actors/cluster/catalog_actors/node_reporter.hpp"

#include "actors/cluster/rules/call_hold.hpp"
#include "actors/peers/disowning.hpp"
#include "base/ascii_case.hpp"

namespace caucus::cluster {

namespace {

/// A busy node increases its storage's version this often, so older copies of it are recognized.
constexpr int64_t storage_version_period_ns = int64_t{10} * 1'000'000'000;

/// A directory can be at most so many versions ahead of the one that the catalog has recorded.
constexpr uint64_t unannounced_versions_max = 1000;

/// With all addresses, a command still fits into the smallest frame.
constexpr size_t report_bytes_max = size_t{16} << 10;
constexpr size_t reports_max = 16;

/// @returns the bytes that it takes, about.
size_t add_report(member_reports& to, const std::string& name, const member_news::item& x) {
  const auto& members = *x.committed.members;
  member_report report{name, x.generation, x.committed.id.value()};
  for (const auto id : members.members())
    (members.voters.contains(id) || members.staging.contains(id) ? report.voters : report.learners)
      .insert(id.value());
  for (const auto& [id, address] : members.addresses)
    to.addresses.emplace(id.value(), to_string(address));
  to.groups.push_back(report);
  return name.size() + 8 * (4 + report.voters.size() + report.learners.size());
}

/// A node that was short needs a quarter more, so that one near the limit doesn't flap.
bool is_short_of_space(const node_context& node, bool was_short) {
  constexpr uint64_t automatic_reserve_max = uint64_t{4} << 30;
  const uint64_t size = node.metrics->disk_size_bytes;
  if (size == 0) // It hasn't been measured yet.
    return was_short;
  const auto reserve = node.options.disk_reserve_bytes != 0
                         ? node.options.disk_reserve_bytes
                         : std::min(size / 10, automatic_reserve_max);
  return node.metrics->disk_free_bytes < reserve + (was_short ? reserve / 4 : 0);
}

} // namespace

node_reporter::behavior_type node_reporter::make_behavior() {
  return {[this](cluster_tick) {
            file_room_.look(context_, now_ns());
            follow_nodes();
            report();
            declare_issuer();
            report_copied_directory();
          },
          [this](const catalog_changed& x) {
            follow_nodes();
            // If the record of a group is gone and the program has the group open, it comes back.
            for (const auto& group : x.groups)
              if (const auto replica = context_.routing.routes.find(hash_group(group, 1));
                  replica && !context_.copy->find(group))
                send(replica, group_node_news{});
          },
          [this](const kind_offered& x) { kinds_.insert(x.kind); },
          [this](const kind_withdrawn& x) { kinds_.erase(x.kind); }};
}

void node_reporter::report() {
  if (!context_.can_enter_catalog())
    return;
  const bool were_reported = are_groups_reported_;
  report_members();
  if (are_groups_reported_ != were_reported)
    send(context_.client, groups_reported{are_groups_reported_});
  if (are_groups_reported_)
    announce();
}

bool node_reporter::is_worth_reporting(const std::string& group, const member_news::item& x,
                                       const group_record* known) const {
  if (!is_news(*context_.copy->all(), known, x.generation, x.committed.id.value()))
    return false;
  if (is_placed(x.generation)) // A replica that was dropped may have had a longer log.
    return known == nullptr || known->history.is_unverified
           || known->on(context_.self()) != nullptr;
  // An empty replica on a wiped node only guesses that the cluster's founders are its members.
  const auto gauge = context_.reports.board.find(group);
  return !context_.peers.past->replaces() || !gauge || gauge->last != 0;
}

void node_reporter::report_members() {
  if (reports_under_way_ != 0)
    return;
  auto news = context_.reports.news.take();
  std::vector<member_reports> commands;
  size_t bytes = report_bytes_max;
  are_groups_reported_ = true;
  for (auto next = news.begin(); next != news.end();) {
    const auto known = context_.copy->find(next->first);
    if (!is_worth_reporting(next->first, next->second, known.get())) {
      next = news.erase(next);
      continue;
    }
    are_groups_reported_ = are_groups_reported_ && known;
    // The end of a move may make it old news.
    if (!known || !known->is_moving() || known->history.is_unverified) {
      if (bytes >= report_bytes_max && commands.size() == reports_max)
        break;
      if (bytes >= report_bytes_max) {
        commands.emplace_back();
        bytes = 0;
      }
      bytes += add_report(commands.back(), next->first, next->second);
    }
    ++next;
  }
  context_.reports.news.put_back(std::move(news)); // Until the copy shows them.
  reports_under_way_ = commands.size();
  for (auto& x : commands)
    command({std::move(x)}, [this](const auto&) { --reports_under_way_; });
}

void node_reporter::advance_storage_version(const storage_record& recorded) {
  const bool is_first = written_version_ == 0;
  if (!is_first
      && (now_ns() < next_version_ns_ || context_.reports.board.executed() == executed_at_version_))
    return;
  next_version_ns_ = now_ns() + storage_version_period_ns;
  executed_at_version_ = context_.reports.board.executed();
  // A new directory begins above all that the one before it can have written.
  const auto inherited = recorded.id != context_.peers.past->own().value() && recorded.version != 0
                           ? recorded.version + unannounced_versions_max
                           : 0;
  written_version_ =
    std::max({written_version_, context_.peers.past->storage_version(), inherited}) + 1;
  context_.own().write_version(written_version_);
}

void node_reporter::announce() {
  const auto& node = context_.node;
  const auto all = context_.copy->all();
  const auto* known = all->find(context_.self());
  if (known == nullptr || is_announcing_)
    return;
  advance_storage_version(known->storage);
  const auto& past = *context_.peers.past;
  if (past.storage_version() == 0) // Not before the first version is durable.
    return;
  node_command now{
    .verb = node_verb::announce,
    .node = context_.self(),
    .text = to_string(context_.peers.own_address()),
    .kinds = kinds_,
    .storage = {past.own().value(), past.storage_version(), !context_.storage.room.takes_entries()},
    .traits = node_traits{to_lower_case(node.options.zone),
                          is_short_of_space(node, known->traits.is_short_of_space),
                          node.options.defer_upgrades}};
  if (context_.copy->status()->is_fresh() && known->state != node_state::joining
      && known->absence == node_absence::none && known->traits == now.traits
      && known->address == now.text && known->kinds == now.kinds && known->storage == now.storage)
    return;
  is_announcing_ = true;
  command({std::move(now)}, [this](const auto&) { is_announcing_ = false; });
}

void node_reporter::declare_issuer() {
  // A lone node creates its catalog only on demand.
  if (!context_.node.options.oidc_issuer.empty() && context_.copy->status()->mark == 0)
    send(context_.discovery, catalog_wanted{});
  if (is_declaring_issuer_ || !context_.can_reach_catalog())
    return;
  if (auto next = next_issuer_command(*context_.copy->all(), context_.own_issuer())) {
    is_declaring_issuer_ = true;
    command({*std::move(next)}, [this](const auto&) { is_declaring_issuer_ = false; });
  }
}

void node_reporter::report_copied_directory() {
  if (is_requesting_hold_ || !context_.has_copied_directory()
      || !context_.can_hold_calls_in_catalog() || !context_.can_reach_catalog())
    return;
  if (call_hold::of(*context_.copy->all(), {}, false).is_held)
    return context_.storage.origin->accept_as_original();
  is_requesting_hold_ = true;
  command({node_command{node_verb::hold_calls}}, [this](const result<uint64_t>& held) {
    is_requesting_hold_ = false;
    if (held) // By the next tick an operator may have released the calls.
      context_.storage.origin->accept_as_original();
  });
}

void node_reporter::update_bans(const node_list& all) {
  const auto members = context_.reports.catalog_members();
  for (const auto id : all.removed) // Not before the node has had the chance to hear of it.
    if (!(members && members->is_member(node_id{id})) && banned_.insert(id).second)
      send(context_.node.supervisor, node_ban{node_id{id}});
  // A recovered catalog may lack the removal, and wait for that node's replicas.
  for (const auto& [id, record] : all.nodes)
    if (context_.copy->status()->is_fresh() && banned_.erase(id) != 0)
      send(context_.node.supervisor, node_ban{.peer = node_id{id}, .is_lifted = true});
}

void node_reporter::follow_nodes() {
  auto& node = context_.node;
  const auto all = context_.copy->all();
  const auto status = context_.copy->status();
  if (banned_ != all->removed && status->is_loaded)
    update_bans(*all);
  if (!status->is_fresh() || all == logged_)
    return;
  const auto before = std::exchange(logged_, all);
  if (!before)
    return;
  if (before->skipped != all->skipped) // The catalog may have forgotten what was reported.
    context_.routing.routes.broadcast_news();
  for (const auto& [id, was] : before->nodes) {
    const auto* is = all->find(id);
    if (all->removed.contains(id))
      node.log().info("event=node_removed node=" + std::to_string(id)
                      + (id == context_.self()
                           ? R"( action="stop this process and delete its data directory")"
                           : ""));
    else if (is != nullptr && is->state != was.state
             && (was.state != node_state::joining || is->has_joined))
      node.log().info("event=node_" + std::string{to_string(is->state)}
                      + " node=" + std::to_string(id));
  }
}

} // namespace caucus::cluster
