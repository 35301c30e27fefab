#include "actors/admin/status/cluster_report.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/health/health_report.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/cluster/common/cluster_context.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "actors/cluster/rules/zones.hpp"
#include "transport/http/percent.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using cluster::node_name;
using nlohmann::ordered_json;

std::string progress_of(uint64_t id, const cluster::node_record& record) {
  if (record.state == cluster::node_state::active)
    return record.has_room()
             ? ""
             : node_name(id)
                 + (record.storage.is_full ? " has a full disk" : " is short of disk space")
                 + ", and gets no replicas";
  if (record.state == cluster::node_state::draining && record.replicas == 0)
    return node_name(id) + " is drained"
           + (record.storage.is_full ? ", but its disk is still full" : "");
  const auto text = node_name(id) + " is " + std::string{to_string(record.state)};
  return record.stays() ? text
                        : text + ": " + std::to_string(record.replicas) + " of "
                            + std::to_string(std::max(record.replicas, record.replicas_before))
                            + " replicas are left";
}

/// Names the nodes that came back with a new disk. Until such a node has registered the disk, the
/// catalog still lists its replicas.
std::string describe_wiped(const node_view& node, const cluster::node_list& all) {
  cluster::node_set wiped;
  for (const auto& [id, record] : all.nodes) {
    const auto actual_disk = node_id{id} == node.options.id
                               ? node.peers.past->own()
                               : node.peers.registry->connected_directory(node_id{id});
    if (record.storage.id != 0 && actual_disk && actual_disk->value() != record.storage.id)
      wiped.insert(id);
  }
  return wiped.empty() ? ""
                       : "replicas are missing on the new disk of " + cluster::list_nodes(wiped);
}

/// Covers the whole cluster, including groups without a replica on this node.
std::string describe_unhealthy(const unhealthy_groups& groups) {
  std::string text;
  for (const auto& [tally, words] :
       {std::pair{&groups.lost, "lost groups"},
        std::pair{&groups.without_majority, "placed groups without a majority of their nodes"},
        std::pair{&groups.repairing, "groups that lack a replica"},
        std::pair{&groups.deleting, "pending deletions"}})
    if (tally->count != 0)
      text += (text.empty() ? "" : "; ") + std::string{words} + ": " + std::to_string(tally->count)
              + ", such as '" + tally->first + "'";
  return text.empty() ? text : text + " (caucus groups --all)";
}

std::string describe_zone_risks(const node_view& node) {
  const auto found = zone_risks::of(node, 1);
  return found.count == 0
           ? ""
           : "groups that lose their majority with one zone: " + std::to_string(found.count)
               + ", such as '" + found.first.front().first + "' with the zone "
               + found.first.front().second + " (caucus groups --all)";
}

ordered_json describe_steps(const cluster::balance_report::plan& plan) {
  auto list = ordered_json::array();
  for (const auto& step : plan.first)
    list.push_back({{"group", step.group},
                    {"from", step.from},
                    {"to", step.to},
                    {"reason", step.is_for_zones ? "zones" : "load"}});
  return list;
}

std::string_view state_of(const cluster::node_list& all, const cluster::group_record& record) {
  return record.state == cluster::group_state::deleting           ? "deleting"
         : record.places.empty() || cluster::is_lost(all, record) ? "lost"
         : record.state == cluster::group_state::open             ? "open"
                                                                  : "closed";
}

ordered_json describe_record(const node_view& node, const cluster::node_list& all,
                             const cluster::node_set& connected, const std::string& name,
                             const cluster::group_record& record, bool has_zones) {
  cluster::node_set nodes;
  cluster::node_set missing;
  for (const auto& replica : record.places) {
    if (!replica.is_arriving)
      nodes.insert(replica.node);
    if (replica.state == cluster::replica_state::missing)
      missing.insert(replica.node);
  }
  ordered_json row{
    {"group", name},
    {"encoded", http::to_percent(name)},
    {"generation", revision_of(record.generation)},
    {"is_placed", is_placed(record.generation)},
    {"state", state_of(all, record)},
    {"replicas", record.replicas},
    {"nodes", nodes},
    {"moves_to", record.wanted},
    {"lacks_majority", lacks_majority(all, record, connected)},
    {"settings", record.settings},
    {"missing", missing},
    {"has_begun", record.history.phase == cluster::group_phase::running},
    {"chosen", record.chosen},
    {"critical_zone", has_zones ? cluster::critical_zone(all, record.voters()) : ""}};
  add_verdict(row, find_verdict(node, name));
  return row;
}

} // namespace

std::string cluster_report::nodes() const {
  const auto all = copy.all();
  const auto gauge = node.reports.catalog_gauge();
  const auto members = gauge ? gauge->members() : nullptr;
  auto list = ordered_json::array();
  for (const auto& [id, record] : all->nodes)
    list.push_back({{"node", id},
                    {"address", record.address},
                    {"state", to_string(record.state)},
                    {"is_connected", cluster::is_alive(node.peers, id)},
                    {"is_voter", members && members->is_voter(node_id{id})},
                    {"replicas", record.replicas},
                    {"kinds", record.kinds},
                    {"progress", progress_of(id, record)},
                    {"is_full", record.storage.is_full},
                    {"is_short_of_space", record.traits.is_short_of_space},
                    {"zone", record.traits.zone},
                    {"has_reserved_stop", all->reservations.contains(id)}});
  const auto unhealthy = describe_unhealthy(unhealthy_groups::of(node));
  return to_json_body({{"node", node.options.id.value()},
                       {"leader", gauge ? gauge->leader.load() : 0},
                       {"problem", catalog_problem(node)},
                       {"lacks_majority", members && !catalog_voters::of(node).have_majority()},
                       {"nodes", std::move(list)},
                       {"removed", all->removed},
                       {"groups", copy.size()},
                       {"moving", all->moving},
                       {"obstacle", all->obstacle},
                       {"issuer", all->users.issuer},
                       {"user_claim", all->users.user_claim},
                       {"unreachable", unhealthy.empty() ? describe_wiped(node, *all) : unhealthy},
                       {"zone_risk", describe_zone_risks(node)}});
}

std::string cluster_report::groups(const std::string& prefix, const std::string& after,
                                   size_t limit) const {
  const auto connected = cluster::alive_nodes(node.peers, *copy.all());
  const bool has_zones = zone_risks::apply_to(*copy.all());
  const auto found = copy.list(prefix, after, limit + 1);
  auto list = ordered_json::array();
  for (size_t i = 0; i < std::min(limit, found.size()); ++i)
    list.push_back(
      describe_record(node, *copy.all(), connected, found[i].first, *found[i].second, has_zones));
  return to_json_body(
    {{"groups", std::move(list)},
     {"next", found.size() > limit ? http::to_percent(found[limit - 1].first) : ""}});
}

std::string cluster_report::recovery(const cluster::recovery_plan& plan) const {
  auto replicas = ordered_json::array();
  for (const auto& [id, log] : plan.replicas)
    replicas.push_back({{"node", id},
                        {"last", log.last},
                        {"last_term", log.last_term},
                        {"committed", log.committed},
                        {"has_vote", log.has_vote}});
  const auto all = copy.all();
  const auto* survivor = all->find(plan.survivor);
  return to_json_body({{"replicas", std::move(replicas)},
                       {"survivor", plan.survivor},
                       {"address", survivor != nullptr ? survivor->address : ""},
                       {"lost", plan.lost},
                       {"removes", plan.silent},
                       {"is_done", plan.is_done}});
}

std::string cluster_report::kind(const std::string& name) const {
  const auto all = copy.all();
  const auto found = all->kind_defaults.find(name);
  const auto defaults =
    found != all->kind_defaults.end() ? found->second : cluster::kind_settings{};
  return to_json_body(
    {{"kind", name}, {"replicas", defaults.replicas}, {"settings", defaults.settings}});
}

std::string cluster_report::balance(const cluster::balance_report& plan) const {
  const auto all = copy.all();
  auto list = ordered_json::array();
  for (const auto& [id, record] : all->nodes) {
    const bool has_answered = plan.leaders.contains(id);
    list.push_back({{"node", id},
                    {"zone", record.traits.zone},
                    {"replicas", record.replicas},
                    {"leaders", has_answered ? plan.leaders.at(id) : 0},
                    {"has_answered", has_answered},
                    {"is_connected", cluster::is_alive(node.peers, id)},
                    {"note", progress_of(id, record)}});
  }
  const auto problem = catalog_problem(node);
  return to_json_body({{"nodes", std::move(list)},
                       {"is_paused", all->is_balance_paused},
                       {"obstacle", problem.empty() ? plan.obstacle : problem},
                       {"zone_risk", describe_zone_risks(node)},
                       {"moving", all->moving},
                       {"move_count", plan.moves.count},
                       {"transfer_count", plan.transfers.count},
                       {"moves", describe_steps(plan.moves)},
                       {"transfers", describe_steps(plan.transfers)}});
}

std::string cluster_report::versions(const cluster::kind_reports& all) {
  auto kinds = ordered_json::array();
  for (const auto& report : all.kinds) {
    auto programs = ordered_json::array();
    for (const auto& program : report.programs)
      programs.push_back({{"node", program.node},
                          {"version", program.version},
                          {"state", program.state},
                          {"is_kind_unchanged", program.is_kind_unchanged}});
    kinds.push_back({{"kind", report.key},
                     {"version", report.version},
                     {"programs", std::move(programs)},
                     {"unswitched", report.unswitched},
                     {"waits_for", report.obstacle},
                     {"warnings", report.warnings}});
  }
  return to_json_body({{"kinds", std::move(kinds)}, {"count", all.count}});
}

std::string cluster_report::group(const std::string& name, bool was_placed) const {
  const auto found = copy.find(name);
  return to_json_body(
    found ? describe_record(node, *copy.all(), cluster::alive_nodes(node.peers, *copy.all()), name,
                            *found, zone_risks::apply_to(*copy.all()))
          : ordered_json{{"group", name}, {"state", was_placed ? "deleted" : "forgotten"}});
}

} // namespace caucus
