// The other half of health_monitor: what it concludes from the reports.

#include "actors/cluster/monitoring/health_monitor.hpp"

namespace caucus::cluster {

namespace {

/// Each change of the catalog brings a new list of nodes, but few of them bear on health.
bool are_alike_for_health(const node_list& a, const node_list& b) {
  const auto facts = [](const auto& node) {
    const auto& x = node.second;
    return std::tuple{node.first, x.state, x.absence, x.storage.id, x.is_expected(), x.kinds};
  };
  return a.skipped == b.skipped && std::ranges::equal(a.nodes, b.nodes, {}, facts, facts);
}

} // namespace

health_view health_monitor::view() const {
  const auto& node = context_.node;
  return {node.options.id, node.wall_clock_ms(), evidence_, *context_.copy};
}

void health_monitor::judge_changes(const health_view& now) {
  auto changes = evidence_.take_changes();
  changes.groups.merge(changed_records_.groups);
  const auto before = std::exchange(
    premises_, {context_.copy->all(), context_.copy->status(), now.has_catalog_majority()});
  const bool is_everything = std::exchange(changed_records_, {}).is_everything
                             || changes.is_everything || before.status != premises_.status
                             || before.has_catalog_majority != premises_.has_catalog_majority
                             || !are_alike_for_health(*before.nodes, *premises_.nodes);
  const auto was_exempt = exempt_from_readiness_;
  if (is_everything) {
    changes.groups = now.all_names();
    context_.verdicts->keep_only(changes.groups);
    exempt_from_readiness_.clear();
  }
  for (const auto& group : changes.groups)
    judge(now, group);
  if (exempt_from_readiness_ != was_exempt)
    context_.reports.unready.set_exempt(exempt_from_readiness_);
  context_.verdicts->set_complete(context_.peers.hung_up_ns == 0 && premises_.status->is_loaded);
  std::set<node_id> open_nodes;
  for (const auto& [id, host] : evidence_.hosts())
    if (host.is_reporting() && host.facts.is_tls_optional)
      open_nodes.insert(id);
  context_.verdicts->set_open_nodes(std::move(open_nodes));
}

void health_monitor::judge(const health_view& now, const std::string& group) {
  const auto facts = now.facts_of(group);
  context_.verdicts->set(group, facts ? std::optional{judge_health(*facts)} : std::nullopt);
  if (facts && is_left_out_of_readiness(facts->standing))
    exempt_from_readiness_.insert(group);
  else
    exempt_from_readiness_.erase(group);
}

/// Founders begin before they have all met.
bool health_monitor::expects_catalog() const {
  const auto& node = context_.node;
  return node.catalog_facts.mark() != 0 || !node.options.join_at.empty()
         || context_.peers.past->is_listening() || context_.peers.past->replaces()
         || (context_.reports.board.size() == 0 && !node.options.join);
}

void health_monitor::update_readiness() {
  auto& node = context_.node;
  std::string lack;
  is_repaired_ = context_.peers.past->is_first() && node.options.join_at.empty();
  if (!is_repaired_ && expects_catalog()) {
    const auto now = view();
    lack = readiness_rule{node.options.id, context_.peers.past->own().value(), *context_.copy,
                          context_.reports.replicas, now}
             .find_lack();
    if (lack.empty())
      lack = comparisons_.find_lack(context_.reports);
    else
      comparisons_ = {};
    is_repaired_ = lack.empty();
  }
  context_.reports.unready.set_repair_reason(std::move(lack));
}

trouble_list health_monitor::list_trouble(const health_view& now, const trouble_request& x) const {
  trouble_list found;
  if (const auto facts = now.facts_of(std::string{directory_name}))
    found.catalog = assess_availability(*facts);
  for (const auto health :
       {health_state::lost, health_state::unavailable, health_state::degraded}) {
    const auto room = health <= x.from ? x.limit - found.groups.size() : 0;
    for (const auto& entry : context_.verdicts->list(health, health == x.from ? x.after : "", room))
      if (const auto facts = now.facts_of(entry.first))
        found.groups.emplace_back(entry.first, assess_availability(*facts));
  }
  return found;
}

stop_survey health_monitor::survey_stop(const health_view& now, stop_plan plan) const {
  stop_survey survey;
  const bool has_failed = context_.peers.hung_up_ns != 0;
  if (!plan.has_failed && (has_failed || !context_.copy->status()->is_loaded))
    survey.temporary.add({.cause = stop_risk::kind::unreported,
                          .nodes = {context_.node.options.id},
                          .reason = has_failed ? "it has failed" : "it is still starting"});
  for (const auto& [id, host] : evidence_.hosts()) {
    if (!host.is_reporting())
      continue;
    plan.connections.emplace(id, host.facts.connected);
    if (plan.nodes.contains(id))
      continue;
    if (host.facts.has_reserved_stop) // This node's copy of the catalog may not have it yet.
      plan.reserved.insert(id);
    if (host.facts.is_checking_database)
      plan.unchecked.insert(id);
    if (host.facts.has_expired_certificate)
      survey.temporary.add({.cause = stop_risk::kind::tls, .nodes = {id}});
  }
  for (const auto& group : now.all_names())
    if (const auto facts = now.facts_of(group))
      survey.add(group, *facts, plan);
  return survey;
}

} // namespace caucus::cluster
