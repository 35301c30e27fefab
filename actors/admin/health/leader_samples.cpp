#include "actors/admin/health/leader_samples.hpp"

#include "membership/quorum.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <limits>
#include <set>

namespace caucus {

namespace {

using risk_kind = stop_risk::kind;

/// Longer estimates from two close samples are meaningless, and are reported as unknown.
constexpr int64_t wait_max_ms = int64_t{3600} * 1000;
constexpr int64_t unknown_wait = std::numeric_limits<int64_t>::max();

/// The names that nodes exchange, in the order of `stop_risk::kind`.
constexpr std::array<std::string_view, 9> kind_names{
  "none", "behind", "silent", "leaderless", "untold", "full", "stopping", "tls", "few_voters"};

/// A newer node may report a kind that this release doesn't know. That still counts as a risk.
risk_kind kind_named(std::string_view name) {
  const auto found = std::find(kind_names.begin(), kind_names.end(), name);
  return found == kind_names.end() ? risk_kind::unreported
                                   : static_cast<risk_kind>(found - kind_names.begin());
}

bool have_majority(const leader_sample& group, const std::set<node_id>& nodes) {
  return membership::tally_votes(group.members,
                                 [&](node_id id) {
                                   return nodes.contains(id) ? membership::vote::granted
                                                             : membership::vote::refused;
                                 })
         == membership::vote_result::won;
}

/// Estimates in milliseconds when the follower will have the leader's whole log, if both continue
/// at the rates between the two samples.
int64_t time_to_catch_up(const leader_sample& before, const leader_sample& now, node_id id) {
  const auto earlier = before.progress.find(id);
  const auto passed = now.time_ms - before.time_ms;
  if (earlier == before.progress.end() || passed <= 0)
    return unknown_wait;
  const auto match = now.progress.at(id).match;
  const auto gained = static_cast<double>(match) - static_cast<double>(earlier->second.match)
                      - (static_cast<double>(now.last) - static_cast<double>(before.last));
  const auto missing = static_cast<double>(now.last) - static_cast<double>(match);
  if (gained <= 0)
    return unknown_wait;
  const auto wait = missing * static_cast<double>(passed) / gained;
  return wait > static_cast<double>(wait_max_ms) ? unknown_wait : static_cast<int64_t>(wait) + 1;
}

/// A follower counts as caught up if its log reaches `required_index`.
stop_risk find_stop_risk(const leader_sample& before, const leader_sample& now,
                         const std::set<node_id>& nodes, uint64_t required_index) {
  if (std::ranges::none_of(nodes, [&](node_id id) { return now.members.is_voter(id); }))
    return {};
  std::set<node_id> ready;
  std::vector<std::pair<int64_t, node_id>> behind;
  std::vector<node_id> silent;
  uint64_t voters = 0;
  for (const auto id : now.members.members()) {
    if (!now.members.is_voter(id))
      continue;
    ++voters;
    const auto found = now.progress.find(id);
    if (nodes.contains(id))
      continue;
    if (found == now.progress.end() || !found->second.is_active)
      silent.push_back(id);
    else if (found->second.match >= required_index)
      ready.insert(id);
    else
      behind.emplace_back(time_to_catch_up(before, now, id), id);
  }
  stop_risk risk{.group = now.name, .voters = voters};
  if (have_majority(now, ready))
    return risk;
  std::sort(behind.begin(), behind.end());
  for (const auto& [wait, id] : behind) {
    ready.insert(id);
    risk.nodes.push_back(id);
    if (!have_majority(now, ready))
      continue;
    std::sort(risk.nodes.begin(), risk.nodes.end());
    risk.cause = risk_kind::behind;
    risk.wait_ms = wait == unknown_wait ? 0 : wait;
    return risk;
  }
  ready.insert(silent.begin(), silent.end());
  risk.cause = have_majority(now, ready) ? risk_kind::silent : risk_kind::few_voters;
  risk.nodes = risk.cause == risk_kind::silent ? silent : std::vector<node_id>{};
  return risk;
}

} // namespace

stop_risk assess_stop(const leader_sample& now, const std::set<node_id>& nodes) {
  return find_stop_risk(now, now, nodes, now.committed);
}

stop_risk reassess_stop(const leader_sample& before, const leader_sample& now,
                        const std::set<node_id>& nodes) {
  return find_stop_risk(before, now, nodes, before.last);
}

std::string write_stop_risks(const stop_risks& risks) {
  const auto& worst = risks.worst;
  auto nodes = nlohmann::json::array();
  for (const auto id : worst.nodes)
    nodes.push_back(id.value());
  const nlohmann::json body{{"groups", risks.groups},
                            {"at_risk", risks.at_risk},
                            {"worst",
                             {{"kind", kind_names.at(static_cast<size_t>(worst.cause))},
                              {"group", worst.group},
                              {"nodes", nodes},
                              {"wait_ms", worst.wait_ms},
                              {"voters", worst.voters}}}};
  return body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

result<stop_risks> read_stop_risks(std::string_view text) {
  try {
    const auto parsed = nlohmann::json::parse(text);
    const auto& worst = parsed.at("worst");
    stop_risks risks{.groups = parsed.at("groups"), .at_risk = parsed.at("at_risk")};
    risks.worst.cause = kind_named(worst.at("kind").get<std::string>());
    risks.worst.group = worst.at("group");
    for (const auto& id : worst.at("nodes"))
      risks.worst.nodes.emplace_back(id.get<uint64_t>());
    risks.worst.wait_ms = worst.at("wait_ms");
    risks.worst.voters = worst.at("voters");
    return risks;
  } catch (const nlohmann::json::exception& failure) {
    return error{errc::malformed, failure.what()};
  }
}

} // namespace caucus
