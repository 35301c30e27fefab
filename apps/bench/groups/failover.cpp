#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/median.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/measurements.hpp"

#include <algorithm>
#include <print>
#include <thread>

namespace caucus::bench {

namespace {

constexpr auto try_interval = std::chrono::milliseconds(10);
constexpr auto round_limit = std::chrono::seconds(60);
constexpr double ratio_max_of_one = 0.15;
constexpr double ratio_max_of_many = 0.5;

using clock = child_process::clock;

/// A client that tries every 10 ms, at each node in turn, until one of its writes is acknowledged.
class persistent_writer {
public:
  explicit persistent_writer(cluster& nodes) : nodes_{nodes} {}

  /// Time from `since` to the acknowledgement; nodes that don't run are left out.
  std::optional<double> first_write_ms(clock::time_point since) {
    auto first = ++number_;
    auto next_try = clock::now();
    while (clock::now() < since + round_limit) {
      if (clock::now() >= next_try) {
        attempt();
        next_try += try_interval;
      }
      for (const auto node : nodes_.ids())
        if (nodes_.at(node).is_running() && heard_ok(node, first))
          return 1000 * seconds_since(since);
    }
    return std::nullopt;
  }

private:
  void attempt() {
    do
      last_asked_ = last_asked_ % nodes_.size() + 1;
    while (!nodes_.at(last_asked_).is_running());
    nodes_.at(last_asked_).say("put " + std::to_string(++number_));
  }

  /// Acknowledgements of earlier rounds don't count.
  bool heard_ok(uint64_t node, uint64_t first) {
    auto line = nodes_.at(node).hear(clock::now() + std::chrono::milliseconds(1));
    std::istringstream words{line.value_or("")};
    std::string verb, outcome;
    uint64_t number = 0;
    words >> verb >> number >> outcome;
    return verb == "put" && number > first && outcome == "ok";
  }

  cluster& nodes_;
  uint64_t number_ = 0;
  uint64_t last_asked_ = 0;
};

struct round_result {
  uint64_t killed = 0;
  double ms = 0;
};

/// A founder with a slow disk is a learner at first. Until it votes, no other node may be killed.
void wait_for_voters(cluster& nodes) {
  // The second pass sees a demotion that a later node of the first pass has caused.
  for (int pass = 0; pass < 2; ++pass)
    for (const auto node : nodes.ids())
      nodes.demand(node, "await-voters", "done");
}

round_result run_round(cluster& nodes, persistent_writer& writer) {
  require(nodes.wait_until_applied(0)); // All caught up: else the round measures a slow restart.
  const auto leader = nodes.wait_for_leader();
  if (!writer.first_write_ms(clock::now()))
    fail("no write was acknowledged with a healthy cluster");
  const auto killed_at = clock::now();
  nodes.at(leader).kill();
  const auto gap = writer.first_write_ms(killed_at);
  if (!gap)
    fail("no write was acknowledged within 60 s of the leader's death");
  nodes.start();
  return {leader, *gap};
}

/// The node that leads the most groups.
uint64_t find_main_leader(cluster& nodes) {
  std::pair<uint64_t, uint64_t> most; // The number of groups, and the node.
  for (const auto node : nodes.ids()) {
    uint64_t led = 0;
    nodes.demand(node, "led", "led", led);
    most = std::max(most, {led, node});
  }
  if (most.first == 0)
    fail("no node leads a group");
  return most.second;
}

/// Kills the main leader of a new cluster, and times one write to each group through another node.
round_result run_round_of_groups(const bench_options& options, const std::string& path) {
  cluster nodes{options, path, round_limit};
  wait_for_voters(nodes);
  const auto order = [&](uint64_t node, std::string_view what) {
    nodes.demand(node, std::format("{} {}", what, options.payload_bytes), "done");
  };
  order(1, "write 1");
  const auto victim = find_main_leader(nodes);
  const auto survivor = victim % nodes.size() + 1;
  if (options.is_busy)
    order(survivor, "load 1000000000");
  const auto settings = make_node_options(options);
  std::this_thread::sleep_for(std::chrono::milliseconds{
    settings.tick_ms * (settings.quiesce_ticks + settings.election_ticks)});
  const auto killed_at = clock::now();
  nodes.at(victim).kill();
  order(survivor, "write 1");
  const auto gap_ms = 1000 * seconds_since(killed_at);
  nodes.kill_all();
  return {victim, gap_ms};
}

/// Returns each round's gap, in milliseconds.
std::vector<double> run_failovers(const bench_options& options, const std::string& path) {
  std::optional<cluster> nodes; // For one group, all rounds share a cluster.
  std::optional<persistent_writer> writer;
  if (options.groups == 0) {
    wait_for_voters(nodes.emplace(options, path, round_limit));
    writer.emplace(*nodes);
  }
  std::vector<double> gaps;
  for (uint64_t round = 1; round <= options.rounds; ++round) {
    const auto [killed_node, ms] = run_step(std::format("round {}", round), [&] {
      return nodes ? run_round(*nodes, *writer)
                   : run_round_of_groups(options, std::format("{}/{}", path, round));
    });
    gaps.push_back(ms);
    if (!options.json)
      std::println("round {:2}: killed node {}, written again after {:.0f} ms", round, killed_node,
                   ms);
  }
  return gaps;
}

} // namespace

bool measure_failover(const bench_options& options) {
  if (options.nodes < 3)
    fail("--nodes: a failover needs at least 3");
  const auto settings = make_node_options(options);
  const auto timeout_ms = settings.tick_ms * settings.election_ticks;
  run_directory directory{options.data, options.keep};
  std::println(
    options.json ? stderr : stdout,
    "caucus-bench: failover, {} nodes on 127.0.0.1, {} ({}), election timeout {} ms, {} rounds",
    options.nodes, directory.file_system(), options.data, timeout_ms, options.rounds);
  const auto gaps =
    directory.keep_on_failure([&] { return run_failovers(options, directory.path()); });
  const auto ratio = median(gaps) / static_cast<double>(timeout_ms);
  const auto ratio_max = options.groups == 0 ? ratio_max_of_one : ratio_max_of_many;
  if (options.json)
    std::println(R"({{"rounds":{},"gaps_ms":{::.0f},"median_ms":{:.0f},"max_ms":{:.0f},)"
                 R"("election_timeout_ms":{},"ratio":{:.2f}}})",
                 gaps.size(), gaps, median(gaps), std::ranges::max(gaps), timeout_ms, ratio);
  else
    std::println("median {:.0f} ms, longest {:.0f} ms; median is {:.2f} x the election timeout of "
                 "{} ms (limit {:.2f})",
                 median(gaps), std::ranges::max(gaps), ratio, timeout_ms, ratio_max);
  return ratio <= ratio_max;
}

} // namespace caucus::bench
