#include "actors/admin/status/replica_map.hpp"

#include "actors/admin/health/health_report.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/admin/status/group_list.hpp"
#include "actors/cluster/records/catalog_copy.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace caucus {

namespace {

using nlohmann::ordered_json;

/// Returns a name that sorts directly before all names that begin with the prefix.
std::string name_before_prefix(std::string prefix) {
  constexpr size_t longer_than_any_name = 1024;
  if (prefix.empty())
    return prefix;
  const auto last = static_cast<unsigned char>(prefix.back());
  prefix.pop_back();
  return last == 0
           ? prefix
           : prefix + static_cast<char>(last - 1) + std::string(longer_than_any_name, '\xff');
}

ordered_json describe_local_replica(const node_view& node, const group_list::group& row) {
  const auto gauge = node.reports.board.find(row.name);
  const auto members = gauge ? gauge->members() : nullptr;
  const bool is_learner = row.role == "follower" && members && !members->is_voter(node.options.id);
  auto member_ids = ordered_json::array();
  // Members of groups in the catalog are known to the requesting node.
  if (members && !(node.catalog && node.catalog->find(row.name)))
    for (const auto id : members->members())
      member_ids.push_back(id.value());
  // Names may have any bytes, which JSON can't carry.
  return {{"encoded", http::to_percent(row.name)},
          {"role", is_learner ? "learner" : (row.role.empty() ? "absent" : row.role)},
          {"term", row.term},
          {"lag_entries", gauge ? gauge->lag.load() : 0},
          {"problem", row.problem},
          {"members", std::move(member_ids)}};
}

} // namespace

void replica_map::show(const node_view& node, peer_page_client& peers,
                       const admin_request& request) {
  range wanted{.prefix = request.parameter("prefix"), .after = request.parameter("after")};
  const auto limit = request.limit(wanted.limit);
  if (!limit)
    return request.answer(
      to_response({errc::invalid_argument, "limit is a number of groups, as in limit=20"}));
  wanted.limit = std::clamp<size_t>(*limit, 1, limit_max);
  if (request.is_local) {
    request.answer({.body = local_json(node, wanted)});
    return;
  }
  const auto path = "/v1/replicas?limit=" + std::to_string(wanted.limit) + "&prefix="
                    + http::to_percent(wanted.prefix) + "&after=" + http::to_percent(wanted.after);
  poll_peers(node.peers, peers, path, [&node, request, wanted](const peer_answers& answers) {
    replica_map map{wanted};
    map.add_answer(node.options.id, local_json(node, wanted));
    for (const auto& [peer, answer] : answers)
      map.add_answer(peer, answer);
    if (node.catalog)
      map.add_catalog(*node.catalog);
    if (node.health)
      map.add_health(*node.health);
    request.answer({.body = map.to_json()});
  });
}

std::string replica_map::local_json(const node_view& node, const range& wanted) {
  const auto found =
    group_list::of(node, {.after = std::max(wanted.after, name_before_prefix(wanted.prefix)),
                          .limit = wanted.limit + 1});
  auto rows = ordered_json::array();
  for (const auto& row : found.groups)
    if (row.name.starts_with(wanted.prefix))
      rows.push_back(describe_local_replica(node, row));
  const ordered_json body{{"replicas", std::move(rows)}};
  return to_json_body(body);
}

void replica_map::add_answer(node_id node, const result<std::string>& answer) {
  problems_[node] = answer ? "" : answer.reason().what;
  if (!answer)
    return;
  try {
    const auto body = ordered_json::parse(*answer);
    for (const auto& row : body.at("replicas")) {
      replica reported;
      row.at("role").get_to(reported.role);
      row.at("term").get_to(reported.term);
      row.at("lag_entries").get_to(reported.lag_entries);
      row.at("problem").get_to(reported.problem);
      auto& entry = groups_[http::from_percent(row.at("encoded").get<std::string>()).value_or("")];
      entry.replicas.emplace(node, std::move(reported));
      for (const auto& member : row.at("members"))
        entry.expected.emplace(member.get<uint64_t>());
    }
  } catch (const ordered_json::exception&) {
    problems_[node] = "the node's answer isn't a list of replicas";
  }
}

void replica_map::add_catalog(const cluster::catalog_copy& catalog) {
  for (const auto& [name, record] :
       catalog.list(wanted_.prefix, wanted_.after, wanted_.limit + 1)) {
    auto& entry = groups_[name];
    entry.is_closed = !record->runs();
    for (const auto& place : record->places)
      entry.expected.emplace(place.node);
  }
}

void replica_map::add_health(const cluster::health_board& board) {
  const auto after = std::max(wanted_.after, name_before_prefix(wanted_.prefix));
  for (const auto& lost : board.list(health_state::lost, after, wanted_.limit + 1))
    if (lost.first.starts_with(wanted_.prefix))
      groups_.try_emplace(lost.first);
  for (auto& [name, entry] : groups_)
    entry.verdict = board.find(name);
}

bool replica_map::has_answered(node_id node) const {
  const auto found = problems_.find(node);
  return found != problems_.end() && found->second.empty();
}

node_id replica_map::leader_of(const group& entry) {
  uint64_t newest_term = 0;
  for (const auto& [node, reported] : entry.replicas)
    newest_term = std::max(newest_term, reported.term);
  for (const auto& [node, reported] : entry.replicas)
    if (reported.role == "leader" && reported.term == newest_term)
      return node;
  return {};
}

std::string replica_map::to_json() const {
  auto nodes = ordered_json::array();
  for (const auto& [node, problem] : problems_)
    nodes.push_back({{"node", node.value()}, {"problem", problem}});
  auto rows = ordered_json::array();
  ordered_json next;
  for (const auto& [name, entry] : groups_) {
    if (rows.size() == wanted_.limit) {
      next = rows.back().at("encoded");
      break;
    }
    auto all = entry.replicas;
    for (const auto node : entry.expected)
      all.try_emplace(node, replica{.role = has_answered(node) ? "absent" : "unknown"});
    auto replicas = ordered_json::array();
    for (const auto& [node, reported] : all)
      replicas.push_back(
        {{"node", node.value()}, {"role", reported.role}, {"problem", reported.problem}});
    const auto leader = leader_of(entry);
    const bool is_led = leader != node_id{};
    rows.push_back(
      {{"group", name},
       {"encoded", http::to_percent(name)},
       {"is_closed", entry.is_closed},
       {"leader", is_led ? ordered_json(leader.value()) : ordered_json{}},
       {"lag_entries", is_led ? ordered_json(all.at(leader).lag_entries) : ordered_json{}},
       {"replicas", std::move(replicas)}});
    add_verdict(rows.back(), entry.verdict);
  }
  const ordered_json body{
    {"nodes", std::move(nodes)}, {"groups", std::move(rows)}, {"next", std::move(next)}};
  return to_json_body(body);
}

} // namespace caucus
