#include "actors/cluster/placement/balancer.hpp"

#include "actors/cluster/rules/group_health.hpp"

namespace caucus::cluster {

namespace {

/// Nodes often come or go together, and one that has just started is busy with its log.
constexpr int64_t settling_timeouts = 4;
/// A round reads all records, so a large cluster has fewer rounds.
constexpr size_t groups_per_timeout = 20'000;
/// Balancing is never urgent, unlike a drain.
constexpr uint64_t balancing_share = 5;
/// A leader takes no commands until the node that takes over has all its entries.
constexpr uint64_t target_lag_max = 1000;
constexpr size_t reported_steps_max = 1000;

void mix_into(uint64_t& digest, uint64_t x) { digest = rng::mix(digest + x + 1); }

/// The catalog at one moment, with the numbers that the rules use.
struct catalog_picture {
  std::shared_ptr<const node_list> all;
  group_records groups;
  std::vector<uint64_t> ids;
  balance_view view;

  catalog_picture(const catalog_copy& copy, const std::map<uint64_t, node_load>& loads)
    : all{copy.all()}, groups{copy.records()}, view{make_balance_view(*all, groups, loads)} {
    for (const auto& node : all->nodes)
      ids.push_back(node.first);
  }
  [[nodiscard]] planned_step named(const balance_step& x) const {
    return {groups[x.group].first, ids[x.from], ids[x.to], x.is_for_zones};
  }
};

bool can_take_over(const group_members& now, uint64_t target) {
  const auto own = std::ranges::find(now.members, now.node, &member_info::node);
  const auto next = std::ranges::find(now.members, target, &member_info::node);
  return now.is_leader && !now.is_joint && own != now.members.end() && next != now.members.end()
         && next->role == "voter" && next->is_active && next->match != 0
         && next->match + target_lag_max >= own->match;
}

} // namespace

balancer::behavior_type balancer::make_behavior() {
  return {[this](const load_query& x) -> replies<call_answer> {
            return reply<call_answer>{call_answer{own_load(x.wants_groups)}};
          },
          [this](balance_request) -> replies<balance_report> {
            survey(true, [this, done = responder<balance_report>()](const load_map& loads) {
              done(report(loads));
            });
            return later<balance_report>();
          },
          [this](cluster_tick) { on_tick(); }};
}

node_load balancer::own_load(bool wants_groups) const {
  const auto& node = context_.node;
  node_load load{.led = context_.reports.board.led(),
                 .priority = static_cast<uint8_t>(node.options.priority),
                 .balances = node.options.balance,
                 .is_ready = context_.copy->status()->is_fresh()
                             && !context_.reports.led.has_begun() && !node.is_stopping};
  if (wants_groups)
    context_.reports.board.each_after({}, [&](const std::string& group, const group_gauge& gauge) {
      if (gauge.role == raft::role::leader && !gauge.has_failed)
        load.led_groups.push_back(load_key(group));
      return true;
    });
  return load;
}

void balancer::on_tick() {
  const auto all = context_.copy->all();
  if (!context_.leads_catalog() || all->is_balance_paused) {
    replicas_.steps.clear();
    leaders_.steps.clear();
    nodes_digest_ = 0;
    return;
  }
  watch_nodes(*all);
  const auto rate = context_.node.options.moves_per_second;
  const auto replica_rate = std::max<uint64_t>(rate / balancing_share, 1);
  take_steps(replicas_, replica_rate, replica_rate - std::min(all->moving, replica_rate),
             &balancer::move_replica);
  take_steps(leaders_, rate, rate, &balancer::move_leader);
  if (now_ns() >= next_survey_ns_ && !std::exchange(is_surveying_, true))
    survey(false, [this](const load_map& loads) { on_counts(loads); });
}

void balancer::watch_nodes(const node_list& all) {
  uint64_t digest = 1;
  for (const auto& [id, node] : all.nodes) {
    const auto peer = context_.peers.known.find(node_id{id});
    for (const uint64_t x :
         {id, uint64_t{is_alive(context_.peers, id)}, static_cast<uint64_t>(node.state),
          uint64_t{node.has_room()}, uint64_t{node.kinds.size()}, load_key(node.traits.zone),
          peer && peer->is_connected ? static_cast<uint64_t>(peer->since_ns) : 0})
      mix_into(digest, x);
  }
  if (std::exchange(nodes_digest_, digest) == digest)
    return;
  replicas_.steps.clear();
  leaders_.steps.clear();
  next_survey_ns_ = now_ns() + context_.timeouts_ns(settling_timeouts);
}

void balancer::survey(bool wants_groups, const std::function<void(const load_map&)>& then) {
  auto nodes = alive_nodes(context_.peers, *context_.copy->all());
  nodes.insert(context_.self());
  const auto loads = std::make_shared<load_map>();
  const auto missing = std::make_shared<size_t>(nodes.size());
  for (const auto id : nodes)
    ask<call_answer>(context_.rpc,
                     rpc_request{id, {.what = load_query{wants_groups}}, context_.timeouts_ns(2)},
                     expecting<node_load>([id, loads, missing, then](result<node_load> x) {
                       if (x)
                         loads->emplace(id, *std::move(x));
                       if (--*missing == 0)
                         then(*loads);
                     }));
}

std::string balancer::obstacle(const load_map& loads) const {
  const auto all = context_.copy->all();
  node_set unwilling;
  for (const auto& [id, load] : loads)
    if (!load.balances)
      unwilling.insert(id);
  if (!unwilling.empty())
    return "the option balance is off on " + list_nodes(unwilling);
  return all->is_balance_paused ? "balancing is paused ('caucus balance --resume' goes on)" : "";
}

void balancer::on_counts(const load_map& loads) {
  const auto rounds_apart = 1 + static_cast<int64_t>(context_.copy->size() / groups_per_timeout);
  const bool is_outdated = now_ns() < next_survey_ns_; // The nodes have changed meanwhile.
  next_survey_ns_ = std::max(next_survey_ns_, now_ns() + context_.timeouts_ns(rounds_apart));
  auto digest = nodes_digest_;
  mix_into(digest, context_.copy->version());
  for (const auto& [id, load] : loads)
    for (const uint64_t x : {id, load.led, uint64_t{load.is_ready}})
      mix_into(digest, x);
  const bool is_off = !obstacle(loads).empty();
  if (is_off) {
    replicas_.steps.clear();
    leaders_.steps.clear();
  }
  is_surveying_ = !is_off && !is_outdated && digest != balanced_digest_
                  && (replicas_.is_idle() || leaders_.is_idle());
  if (is_surveying_)
    survey(true, [this, digest, nodes = nodes_digest_](const load_map& with_groups) {
      is_surveying_ = false;
      if (nodes != nodes_digest_)
        return;
      make_plans(with_groups);
      balanced_digest_ = replicas_.is_idle() && leaders_.is_idle() ? digest : 0;
    });
}

void balancer::make_plans(const load_map& loads) {
  const catalog_picture now{*context_.copy, loads};
  const auto fill = [&](step_queue& queue, const char* what, auto* plan) {
    if (!queue.is_idle())
      return;
    for (const auto& x : plan(now.view))
      queue.steps.push_back({now.named(x), now.groups[x.group].second});
    if (!queue.steps.empty())
      context_.node.log().info(std::string{"event=balancing "} + what + "="
                               + std::to_string(queue.steps.size()));
  };
  fill(replicas_, "replicas", plan_replicas);
  fill(leaders_, "leaders", plan_leaders);
}

void balancer::take_steps(step_queue& queue, uint64_t per_second, uint64_t room,
                          void (balancer::*take)(const queued_step&)) {
  constexpr uint64_t one_step = 1000;
  queue.allowance = queue.allowance % one_step + per_second * context_.node.options.tick_ms;
  while (queue.allowance >= one_step && queue.under_way < room && !queue.steps.empty()) {
    const auto next = std::move(queue.steps.front());
    queue.steps.pop_front();
    const auto now = context_.copy->find(next.step.group);
    if (!now || now->revision != next.group->revision)
      continue;
    queue.allowance -= one_step;
    ++queue.under_way;
    (this->*take)(next);
  }
}

void balancer::move_replica(const queued_step& x) {
  auto voters = x.group->voters();
  voters.erase(x.step.from);
  voters.insert(x.step.to);
  command({group_command{.verb = group_verb::move,
                         .name = x.step.group,
                         .revision = x.group->revision,
                         .nodes = std::move(voters)}},
          [this](const auto&) { --replicas_.under_way; });
}

void balancer::move_leader(const queued_step& x) {
  const auto to_leader = [this, x](call_request what) {
    return rpc_request{
      x.step.from, {x.step.group, x.group->generation, std::move(what)}, context_.timeouts_ns(3)};
  };
  ask<call_answer>(
    context_.rpc, to_leader(inspection{}),
    expecting<committed_members>([this, to_leader, target = x.step.to](const auto& members) {
      if (members && can_take_over(members->now, target))
        ask<call_answer>(context_.rpc, to_leader(transfer_leadership{target}),
                         [this](const auto&) { --leaders_.under_way; });
      else
        --leaders_.under_way;
    }));
}

balance_report balancer::report(const load_map& loads) const {
  const catalog_picture now{*context_.copy, loads};
  balance_report made{.obstacle = obstacle(loads)};
  for (const auto& [id, load] : loads)
    made.leaders.emplace(id, load.led);
  const auto describe = [&](const std::vector<balance_step>& steps, balance_report::plan& into) {
    into.count = steps.size();
    for (const auto& x : std::span{steps}.first(std::min(steps.size(), reported_steps_max)))
      into.first.push_back(now.named(x));
  };
  describe(plan_replicas(now.view), made.moves);
  describe(plan_leaders(now.view), made.transfers);
  return made;
}

} // namespace caucus::cluster
