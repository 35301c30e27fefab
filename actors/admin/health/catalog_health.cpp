#include "actors/admin/health/catalog_health.hpp"

#include "actors/admin/health/health_report.hpp"
#include "actors/cluster/common/cluster_context.hpp"
#include "actors/cluster/rules/catalog_founding.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "actors/cluster/rules/zones.hpp"

namespace caucus {

namespace {

std::set<std::string> list_lost_or_unavailable(const node_view& node) {
  std::set<std::string> names;
  if (node.health)
    for (const auto health : {health_state::lost, health_state::unavailable})
      for (const auto& [name, verdict] : node.health->list(health, "", SIZE_MAX))
        names.insert(name);
  return names;
}

} // namespace

catalog_voters catalog_voters::of(const node_view& node) {
  catalog_voters found;
  const auto gauge = node.reports.catalog_gauge();
  const auto members = gauge ? gauge->members() : nullptr;
  if (!members)
    return found;
  const bool has_leader = cluster::is_alive(node.peers, gauge->leader);
  if (node.health) {
    const auto verdict = node.health->summarize().catalog;
    found.are_hindered = verdict && verdict->finding == health_finding::no_majority;
  }
  for (const auto id : members->voters) {
    found.all.insert(id.value());
    // A peer reports lost votes only in its handshake, so that information may be stale. It counts
    // only while there is no leader.
    const bool has_vote = id == node.options.id
                            ? !gauge->is_newcomer || node.peers.past->may_found()
                            : has_leader || !node.peers.registry->is_blank(id);
    if (cluster::is_alive(node.peers, id.value()) && has_vote)
      found.present.insert(id.value());
  }
  return found;
}

std::string catalog_problem(const node_view& node) {
  const auto gauge = node.reports.catalog_gauge();
  if (!gauge || !gauge->members())
    return node.peers.known.all().empty() ? ""
           : node.peers.past->may_found() && node.context.catalog_facts.mark() == 0
             ? cluster::why_no_catalog
             : "this node hasn't found the cluster's catalog yet";
  if (gauge->has_failed)
    return "the catalog has stopped on this node: see its log, and restart it";
  const auto voters = catalog_voters::of(node);
  if (voters.all.empty())
    return "this node hasn't read the cluster's catalog yet: that needs a majority of its voters. "
           "If too many have lost their data, run 'caucus recover --catalog'";
  if (voters.have_majority())
    return {};
  return "the catalog needs a majority of the nodes "
         + membership::founded_by(gauge->members()->voters).members
         + ": until then nodes and groups can't be added, moved or deleted. If too many have lost "
           "their data, run 'caucus recover --catalog'";
}

bool lacks_majority(const cluster::node_list& nodes, const cluster::group_record& group,
                    const cluster::node_set& connected) {
  auto present = cluster::intact_voters(nodes, group);
  std::erase_if(present, [&](uint64_t id) { return !connected.contains(id); });
  return 2 * present.size() <= group.voters().size();
}

unhealthy_groups unhealthy_groups::of(const node_view& node) {
  unhealthy_groups found;
  if (!node.catalog)
    return found;
  const auto nodes = node.catalog->all();
  const auto connected = cluster::alive_nodes(node.peers, *nodes);
  const auto check_group = [&](const std::string& name, const cluster::group_record& group) {
    if (!is_placed(group.generation))
      return;
    if (group.state == cluster::group_state::deleting)
      return found.deleting.add(name);
    // The record may be newer than the verdict. And a group can be recovered only once the catalog
    // has recorded the lost disks.
    const auto verdict = find_verdict(node, name).value_or(health_verdict{});
    const bool is_loss_unrecorded = verdict.finding == health_finding::majority_lost;
    if ((verdict.health == health_state::lost && !is_loss_unrecorded)
        || cluster::is_lost(*nodes, group))
      return found.lost.add(name);
    if (is_loss_unrecorded || verdict.finding == health_finding::no_majority
        || lacks_majority(*nodes, group, connected))
      found.without_majority.add(name);
    if (group.needs_repair())
      found.repairing.add(name);
  };
  if (connected.size() == nodes->nodes.size() && nodes->repairing == 0 && nodes->deleting == 0
      && nodes->skipped.empty()) {
    // The catalog knows of no problem, so the verdicts name all candidates. During a drain, some
    // group is nearly always between two leaders, and that must not cost a pass over all records.
    for (const auto& name : list_lost_or_unavailable(node))
      if (const auto group = node.catalog->find(name))
        check_group(name, *group);
  } else {
    node.catalog->for_each(check_group);
  }
  if (node.health)
    for (const auto& [name, verdict] : node.health->list(health_state::lost, "", SIZE_MAX))
      if (parse_shard_name(name) && !node.catalog->find(name))
        found.lost.add(name);
  return found;
}

bool zone_risks::apply_to(const cluster::node_list& nodes) {
  return cluster::zone_names(nodes).size() >= 2;
}

zone_risks zone_risks::of(const node_view& node, size_t named_max) {
  zone_risks found;
  if (!node.catalog)
    return found;
  const auto nodes = node.catalog->all();
  if (!nodes || !apply_to(*nodes))
    return found;
  const auto check_group = [&](const std::string& name, const cluster::node_set& voters) {
    if (auto zone = cluster::critical_zone(*nodes, voters);
        !zone.empty() && found.count++ < named_max)
      found.first.emplace_back(name, std::move(zone));
  };
  check_group(std::string{directory_name}, catalog_voters::of(node).all);
  node.catalog->for_each([&](const std::string& name, const cluster::group_record& group) {
    if (group.state != cluster::group_state::deleting)
      check_group(name, group.voters());
  });
  return found;
}

} // namespace caucus
