#include "actors/admin/status/cluster_overview.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/status/destination_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

namespace caucus {

namespace {

using nlohmann::ordered_json;

/// The command rates and latencies between two summaries, of one node or summed over several.
struct command_activity {
  uint64_t nodes = 0; ///< The number of nodes measured.
  double commands_per_second = 0;
  double failures_per_second = 0;
  node_summary::latency_counts latencies{};

  void add(const command_activity& other) {
    nodes += other.nodes;
    commands_per_second += other.commands_per_second;
    failures_per_second += other.failures_per_second;
    for (size_t i = 0; i < latencies.size(); ++i)
      latencies.at(i) += other.latencies.at(i);
  }
};

command_activity activity_between(const cluster_overview::round& previous, node_id node,
                                  const node_summary& now) {
  const auto found = previous.find(node);
  if (found == previous.end() || !found->second || found->second->started_ms != now.started_ms)
    return {};
  const auto& before = *found->second;
  const auto interval_ms =
    static_cast<double>(now.monotonic_ms) - static_cast<double>(before.monotonic_ms);
  if (interval_ms <= 0 || interval_ms > cluster_overview::interval_ms_max)
    return {};
  const auto per_second = [&](uint64_t node_summary::*counter) {
    return static_cast<double>(now.*counter - before.*counter) * 1000 / interval_ms;
  };
  command_activity activity{.nodes = 1,
                            .commands_per_second = per_second(&node_summary::commands),
                            .failures_per_second = per_second(&node_summary::failures)};
  for (size_t i = 0; i < activity.latencies.size(); ++i)
    activity.latencies.at(i) = now.latencies.at(i) - before.latencies.at(i);
  return activity;
}

double round_to_hundredths(double value) { return std::round(value * 100) / 100; }

/// Interpolates within a bucket, as Prometheus's `histogram_quantile` does.
ordered_json quantile_ms(const node_summary::latency_counts& counts, double share) {
  const auto total = std::accumulate(counts.begin(), counts.end(), uint64_t{0});
  if (total == 0)
    return nullptr;
  auto rank = share * static_cast<double>(total);
  double lower_ms = 0;
  for (size_t i = 0; i < duration_histogram::bounds.size(); ++i) {
    const std::chrono::duration<double, std::milli> upper = duration_histogram::bounds.at(i);
    const auto count = static_cast<double>(counts.at(i));
    if (rank <= count)
      return round_to_hundredths(std::lerp(lower_ms, upper.count(), rank / count));
    rank -= count;
    lower_ms = upper.count();
  }
  return lower_ms;
}

void describe_activity(ordered_json& out, const command_activity& activity) {
  const auto rate = [&](double value) {
    return activity.nodes == 0 ? ordered_json{} : ordered_json(round_to_hundredths(value));
  };
  out["commands_per_second"] = rate(activity.commands_per_second);
  out["failures_per_second"] = rate(activity.failures_per_second);
  out["p50_ms"] = quantile_ms(activity.latencies, 0.5);
  out["p99_ms"] = quantile_ms(activity.latencies, 0.99);
}

node_summary::group_figures sum_group_figures(const cluster_overview::round& summaries) {
  node_summary::group_figures sum;
  for (const auto& [id, summary] : summaries) {
    if (!summary)
      continue;
    sum.replicas += summary->groups.replicas;
    sum.unready += summary->groups.unready;
    sum.leaders += summary->groups.leaders;
    sum.actors += summary->groups.actors;
    sum.undelivered += summary->groups.undelivered;
    sum.dead_letters += summary->groups.dead_letters;
    sum.paused_actors += summary->groups.paused_actors;
    for (const auto& [name, calls] : summary->groups.destinations.by_name)
      sum.destinations.add(name, calls);
    for (const auto& [follower, entries] : summary->groups.lags)
      sum.lags[follower] = std::max(sum.lags[follower], entries);
  }
  return sum;
}

} // namespace

std::string cluster_overview::to_json() const {
  auto sum = sum_group_figures(current);
  // The catalog may not list a program's own group yet. No node has two replicas of a group, so a
  // node's replica count is a lower bound.
  uint64_t groups = catalog_groups.value_or(0);
  uint64_t answered = 0;
  uint64_t lag = 0;
  command_activity all_activity;
  auto rows = ordered_json::array();
  for (const auto& [id, summary] : current) {
    ordered_json row{{"node", id.value()}, {"problem", summary ? "" : summary.reason().what}};
    row["replicas"] = summary ? ordered_json(summary->groups.replicas) : ordered_json{};
    row["leaders"] = summary ? ordered_json(summary->groups.leaders) : ordered_json{};
    // The leaders measure the lag, so it may be known even for a node that doesn't respond.
    row["lag_entries"] =
      summary || sum.lags.contains(id) ? ordered_json(sum.lags[id]) : ordered_json{};
    const auto activity = summary ? activity_between(previous, id, *summary) : command_activity{};
    describe_activity(row, activity);
    rows.push_back(std::move(row));
    all_activity.add(activity);
    if (summary) {
      ++answered;
      groups = std::max(groups, summary->groups.replicas);
    }
  }
  for (const auto& [follower, entries] : sum.lags)
    lag = std::max(lag, entries);
  ordered_json totals{
    {"nodes", current.size()},
    {"nodes_answering", answered},
    {"nodes_measured", all_activity.nodes},
    {"groups", groups},
    // During a change of leader, the old and the new one may both have reported the group.
    {"leaders", std::min(sum.leaders, groups)},
    {"replicas", sum.replicas},
    {"replicas_unready", sum.unready},
    {"actors", sum.actors},
    {"undelivered", sum.undelivered},
    {"dead_letters", sum.dead_letters},
    {"paused_actors", sum.paused_actors},
    {"lag_entries", sum.leaders == 0 && sum.replicas > 0 ? ordered_json{} : ordered_json(lag)}};
  describe_activity(totals, all_activity);
  const ordered_json body{{"time_ms", time_ms},
                          {"has_catalog", catalog_groups.has_value()},
                          {"totals", std::move(totals)},
                          {"destinations", nlohmann::json(sum.destinations.by_name)},
                          {"nodes", std::move(rows)}};
  return to_json_body(body);
}

} // namespace caucus
