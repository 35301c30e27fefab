#include "actors/admin/status/node_summary.hpp"
#include "actors/admin/status/destination_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace caucus {

namespace {

/// No replica can open or close while the board is being read, so it is read in parts.
constexpr size_t summarized_at_once = 1000;

bool is_leading(const group_gauge& gauge) {
  return gauge.role == raft::role::leader && !gauge.has_failed;
}

void summarize_replicas(const group_board& board, node_summary::group_figures& figures) {
  std::string last;
  for (bool has_more = true; std::exchange(has_more, false);)
    board.each_after(std::string{last}, [&](const std::string& name, const group_gauge& gauge) {
      if (is_leading(gauge)) {
        ++figures.leaders;
        if (const uint64_t lag = gauge.lag; lag > 0) {
          auto& most = figures.lags[node_id{gauge.last_one}];
          most = std::max(most, lag);
        }
      }
      has_more = ++figures.replicas % summarized_at_once == 0;
      if (has_more)
        last = name;
      return !has_more;
    });
}

} // namespace

node_summary::group_figures node_summary::group_figures::of(const node_view& node) {
  group_figures figures;
  summarize_replicas(node.reports.board, figures);
  const auto unready = node.reports.unready.look(0);
  figures.unready = unready.all;
  const auto without_majority =
    unready.by_lack.at(static_cast<size_t>(unready_groups::lack::majority));
  figures.leaders -= std::min<uint64_t>(figures.leaders, without_majority);
  for (const auto& stats : node.reports.actors->all()) {
    if (const auto replica = node.reports.board.find(stats->group);
        !replica || !is_leading(*replica))
      continue;
    figures.actors += stats->actors;
    figures.undelivered += stats->undelivered;
    figures.dead_letters += stats->dead_letters;
    figures.paused_actors += stats->paused_actors;
  }
  figures.destinations = destination_report::of(node);
  return figures;
}

node_summary node_summary::of(const node_metrics& metrics) {
  using enum outcome_counts::ending;
  return {.commands = metrics.outcomes.read(committed) + metrics.outcomes.read(rejected),
          .failures = metrics.outcomes.read(not_executed) + metrics.outcomes.read(unknown),
          .latencies = metrics.commands.read().counts};
}

result<node_summary> node_summary::read(std::string_view json) {
  try {
    const auto from = nlohmann::json::parse(json);
    node_summary summary;
    from.at("started_ms").get_to(summary.started_ms);
    from.at("monotonic_ms").get_to(summary.monotonic_ms);
    from.at("commands").get_to(summary.commands);
    from.at("failures").get_to(summary.failures);
    from.at("latencies").get_to(summary.latencies);
    from.at("replicas").get_to(summary.groups.replicas);
    from.at("unready").get_to(summary.groups.unready);
    from.at("leaders").get_to(summary.groups.leaders);
    from.at("actors").get_to(summary.groups.actors);
    from.at("undelivered").get_to(summary.groups.undelivered);
    from.at("dead_letters").get_to(summary.groups.dead_letters);
    from.at("paused_actors").get_to(summary.groups.paused_actors);
    from.at("destinations").get_to(summary.groups.destinations.by_name);
    for (const auto& lag : from.at("lags"))
      summary.groups.lags.emplace(lag.at("node").get<uint64_t>(),
                                  lag.at("entries").get<uint64_t>());
    return summary;
  } catch (const nlohmann::json::exception&) {
    return error{errc::malformed, "the node's answer isn't a summary of its figures"};
  }
}

std::string node_summary::to_json() const {
  auto lags = nlohmann::ordered_json::array();
  for (const auto& [follower, entries] : groups.lags)
    lags.push_back({{"node", follower.value()}, {"entries", entries}});
  const nlohmann::ordered_json body{{"started_ms", started_ms},
                                    {"monotonic_ms", monotonic_ms},
                                    {"commands", commands},
                                    {"failures", failures},
                                    {"latencies", latencies},
                                    {"replicas", groups.replicas},
                                    {"unready", groups.unready},
                                    {"leaders", groups.leaders},
                                    {"actors", groups.actors},
                                    {"undelivered", groups.undelivered},
                                    {"dead_letters", groups.dead_letters},
                                    {"paused_actors", groups.paused_actors},
                                    {"destinations", nlohmann::json(groups.destinations.by_name)},
                                    {"lags", std::move(lags)}};
  return body.dump() + "\n";
}

} // namespace caucus
