#include "actors/admin/cluster_report.hpp"

#include "actors/cluster/switchboard.hpp"
#include "membership/quorum.hpp"
#include "transport/http/percent.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using cluster::node_name;
using nlohmann::ordered_json;

std::string as_body(const ordered_json& x) {
  return x.dump(-1, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

std::string progress_of(uint64_t id, const cluster::node_record& x) {
  if (x.state == cluster::node_state::active)
    return {};
  if (x.state == cluster::node_state::draining && x.replicas == 0)
    return node_name(id) + " is drained";
  const auto told = node_name(id) + " is " + std::string{to_string(x.state)};
  return x.stays()
           ? told
           : told + ": " + std::to_string(x.replicas) + " of "
               + std::to_string(std::max(x.replicas, x.replicas_before)) + " replicas are left";
}

std::string directory_problem(const node_context& node, const group_gauge* gauge) {
  const auto members = gauge != nullptr ? gauge->members() : nullptr;
  if (!members)
    return node.cluster.all().empty() ? ""
                                      : "the cluster has no directory yet: it gets one when all "
                                        "its nodes run this release and are connected";
  if (gauge->has_failed)
    return "the directory has stopped on this node: see its log, and restart it";
  const auto vote = [&](node_id id) {
    return cluster::is_alive(node, id.value()) ? membership::vote::granted
                                               : membership::vote::refused;
  };
  if (membership::tally_votes(*members, vote) == membership::vote_result::won)
    return {};
  return "the directory needs a majority of the nodes "
         + membership::founded_by(members->voters).members
         + ": until then nodes and groups can't be added, moved or deleted";
}

cluster::node_set connected_nodes(const node_context& node, const cluster::roster& all) {
  cluster::node_set found;
  for (const auto& known : all.nodes)
    if (cluster::is_alive(node, known.first))
      found.insert(known.first);
  return found;
}

bool lacks_majority(const cluster::group_record& x, const cluster::node_set& connected) {
  int balance = 0;
  for (const auto& at : x.places)
    if (!at.is_learner && !at.is_arriving)
      balance += connected.contains(at.node) ? 1 : -1;
  return balance <= 0;
}

/// Also those of which the asked node has no replica.
std::string unreachable_groups(const cluster::directory_copy& copy,
                               const cluster::node_set& connected) {
  constexpr size_t at_a_time = 1000; // Commands need the copy, too.
  size_t count = 0;
  std::string first;
  if (connected.size() == copy.all()->nodes.size())
    return {};
  for (auto some = copy.list("", "", at_a_time); !some.empty();
       some = copy.list("", some.back().first, at_a_time))
    for (const auto& [name, group] : some)
      if (is_placed(group->generation) && group->runs() && lacks_majority(*group, connected)
          && count++ == 0)
        first = name;
  return count == 0 ? ""
                    : "placed groups without a majority of their nodes: " + std::to_string(count)
                        + ", such as '" + first + "' (caucus groups --all)";
}

ordered_json describe_record(const cluster::node_set& connected, const std::string& name,
                             const cluster::group_record& x) {
  cluster::node_set nodes;
  for (const auto& at : x.places)
    if (!at.is_arriving)
      nodes.insert(at.node);
  return {{"group", name},
          {"encoded", http::to_percent(name)},
          {"generation", revision_of(x.generation)},
          {"is_placed", is_placed(x.generation)},
          {"state", x.places.empty()                        ? "lost"
                    : x.state == cluster::group_state::open ? "open"
                                                            : "closed"},
          {"replicas", x.replicas},
          {"nodes", nodes},
          {"moves_to", x.wanted},
          {"lacks_majority", lacks_majority(x, connected)},
          {"settings", x.settings}};
}

} // namespace

std::string cluster_report::nodes() const {
  const auto all = copy.all();
  const auto gauge = node.own_board.find(std::string{directory_name});
  const auto members = gauge ? gauge->members() : nullptr;
  auto list = ordered_json::array();
  for (const auto& [id, x] : all->nodes)
    list.push_back({{"node", id},
                    {"address", x.address},
                    {"state", to_string(x.state)},
                    {"is_connected", cluster::is_alive(node, id)},
                    {"is_voter", members && members->is_voter(node_id{id})},
                    {"replicas", x.replicas},
                    {"kinds", x.kinds},
                    {"progress", progress_of(id, x)}});
  return as_body({{"node", node.options.id.value()},
                  {"leader", gauge ? gauge->leader.load() : 0},
                  {"problem", directory_problem(node, gauge.get())},
                  {"nodes", std::move(list)},
                  {"removed", all->removed},
                  {"groups", copy.size()},
                  {"moving", all->moving},
                  {"obstacle", all->obstacle},
                  {"unreachable", unreachable_groups(copy, connected_nodes(node, *all))}});
}

std::string cluster_report::groups(const std::string& prefix, const std::string& after,
                                   size_t limit) const {
  const auto connected = connected_nodes(node, *copy.all());
  const auto found = copy.list(prefix, after, limit + 1);
  auto list = ordered_json::array();
  for (size_t i = 0; i < std::min(limit, found.size()); ++i)
    list.push_back(describe_record(connected, found[i].first, *found[i].second));
  return as_body({{"groups", std::move(list)},
                  {"next", found.size() > limit ? http::to_percent(found[limit - 1].first) : ""}});
}

std::string cluster_report::why_unasked(const std::string& name) const {
  const auto found = copy.find(name);
  if (!found || !is_placed(found->generation))
    return {};
  const auto say = [&](const std::string& why, const char* next_step) {
    return as_body(
      {{"group", name}, {"is_available", false}, {"why", why}, {"next_step", next_step}});
  };
  if (found->places.empty())
    return say("The group has lost all its replicas.", "Delete it.");
  if (found->state != cluster::group_state::open)
    return say("The group is closed.", "'caucus begin' opens it.");
  std::string silent;
  for (const auto id : found->voters()) {
    if (cluster::is_alive(node, id))
      return {};
    silent += (silent.empty() ? "" : ", ") + node_name(id);
  }
  return say("All nodes of the group are silent: " + silent + ".",
             "Start them. If they are lost for good, delete the group.");
}

std::string cluster_report::group(const std::string& name, bool was_placed) const {
  const auto found = copy.find(name);
  return as_body(
    found ? describe_record(connected_nodes(node, *copy.all()), name, *found)
          : ordered_json{{"group", name}, {"state", was_placed ? "deleted" : "forgotten"}});
}

} // namespace caucus
