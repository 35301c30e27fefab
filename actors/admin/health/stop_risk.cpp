#include "actors/admin/health/stop_risk.hpp"

#include "membership/quorum.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <limits>
#include <set>
#include <tuple>

namespace caucus {

namespace {

using risk_kind = stop_risk::kind;

/// Longer forecasts from one moment mean nothing.
constexpr int64_t wait_max_ms = int64_t{3600} * 1000;
constexpr int64_t unknown_wait = std::numeric_limits<int64_t>::max();

/// As they are on the wire, in the order of `stop_risk::kind`.
constexpr std::array<std::string_view, 9> kind_names{
  "none", "behind", "silent", "leaderless", "untold", "full", "stopping", "tls", "few_voters"};

/// A newer node may know other reasons, which are reasons all the same.
risk_kind kind_named(std::string_view name) {
  const auto found = std::find(kind_names.begin(), kind_names.end(), name);
  return found == kind_names.end() ? risk_kind::untold
                                   : static_cast<risk_kind>(found - kind_names.begin());
}

bool have_majority(const led_group& group, const std::set<node_id>& nodes) {
  return membership::tally_votes(group.members,
                                 [&](node_id id) {
                                   return nodes.contains(id) ? membership::vote::granted
                                                             : membership::vote::refused;
                                 })
         == membership::vote_result::won;
}

/// Until it has all that the leader has, if both go on as between the two looks.
int64_t time_to_catch_up(const led_group& before, const led_group& now, node_id id) {
  const auto then = before.all.find(id);
  const auto passed = now.time_ms - before.time_ms;
  if (then == before.all.end() || passed <= 0)
    return unknown_wait;
  const auto match = now.all.at(id).match;
  const auto gained = static_cast<double>(match) - static_cast<double>(then->second.match)
                      - (static_cast<double>(now.last) - static_cast<double>(before.last));
  const auto missing = static_cast<double>(now.last) - static_cast<double>(match);
  if (gained <= 0)
    return unknown_wait;
  const auto wait = missing * static_cast<double>(passed) / gained;
  return wait > static_cast<double>(wait_max_ms) ? unknown_wait : static_cast<int64_t>(wait) + 1;
}

/// `enough`: who has that much of the log counts at once.
stop_risk judge_stop(const led_group& before, const led_group& now, const std::set<node_id>& nodes,
                     uint64_t enough) {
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
    const auto found = now.all.find(id);
    if (nodes.contains(id))
      continue;
    if (found == now.all.end() || !found->second.is_active)
      silent.push_back(id);
    else if (found->second.match >= enough)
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
    risk.what = risk_kind::behind;
    risk.wait_ms = wait == unknown_wait ? 0 : wait;
    return risk;
  }
  ready.insert(silent.begin(), silent.end());
  risk.what = have_majority(now, ready) ? risk_kind::silent : risk_kind::few_voters;
  risk.nodes = risk.what == risk_kind::silent ? silent : std::vector<node_id>{};
  return risk;
}

} // namespace

bool is_worse(const stop_risk& a, const stop_risk& b) {
  const auto rank = [](const stop_risk& x) { // An unknown time may be a long one.
    return std::make_tuple(x.what, x.wait_ms == 0, x.wait_ms);
  };
  return rank(a) > rank(b);
}

stop_risk look_at(const led_group& now, const std::set<node_id>& nodes) {
  return judge_stop(now, now, nodes, now.committed);
}

stop_risk look_again(const led_group& before, const led_group& now,
                     const std::set<node_id>& nodes) {
  return judge_stop(before, now, nodes, before.last);
}

void stop_risks::add(stop_risk x, uint64_t groups_alike) {
  groups += groups_alike;
  at_risk += x.what == risk_kind::none ? 0 : groups_alike;
  if (is_worse(x, worst))
    worst = std::move(x);
}

void stop_risks::add(const stop_risks& x) {
  groups += x.groups;
  at_risk += x.at_risk;
  if (is_worse(x.worst, worst))
    worst = x.worst;
}

std::string stop_risks::to_json() const {
  auto nodes = nlohmann::json::array();
  for (const auto id : worst.nodes)
    nodes.push_back(id.value());
  const nlohmann::json told{{"groups", groups},
                            {"at_risk", at_risk},
                            {"worst",
                             {{"kind", kind_names.at(static_cast<size_t>(worst.what))},
                              {"group", worst.group},
                              {"nodes", nodes},
                              {"wait_ms", worst.wait_ms},
                              {"voters", worst.voters}}}};
  return told.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

result<stop_risks> stop_risks::read(std::string_view text) {
  try {
    const auto from = nlohmann::json::parse(text);
    const auto& worst = from.at("worst");
    stop_risks x{.groups = from.at("groups"), .at_risk = from.at("at_risk")};
    x.worst.what = kind_named(worst.at("kind").get<std::string>());
    x.worst.group = worst.at("group");
    for (const auto& id : worst.at("nodes"))
      x.worst.nodes.emplace_back(id.get<uint64_t>());
    x.worst.wait_ms = worst.at("wait_ms");
    x.worst.voters = worst.at("voters");
    return x;
  } catch (const nlohmann::json::exception& wrong) {
    return error{errc::malformed, wrong.what()};
  }
}

} // namespace caucus
