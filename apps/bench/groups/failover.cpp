#include "apps/bench/groups/failover.hpp"

#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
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
      for (uint64_t node = 1; node <= nodes_.size(); ++node)
        if (nodes_.at(node).is_running() && heard_ok(node, first))
          return std::chrono::duration<double, std::milli>(clock::now() - since).count();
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
    unsigned long long number = 0;
    char verdict[32] = {};
    return line && std::sscanf(line->c_str(), "put %llu %31s", &number, verdict) == 2
           && number > first && std::string{verdict} == "ok";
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
result<void> start_with_all_voters(cluster& nodes) {
  if (auto started = nodes.start(); !started)
    return started;
  // The second pass sees a demotion that a later node of the first pass has caused.
  for (int pass = 0; pass < 2; ++pass)
    for (uint64_t node = 1; node <= nodes.size(); ++node)
      if (auto done = nodes.demand(node, "await-voters", "done", round_limit); !done)
        return done.reason();
  return {};
}

result<round_result> run_round(cluster& nodes, persistent_writer& writer) {
  // All caught up: else the round measures a slow restart.
  if (auto settled = nodes.wait_until_applied(0); !settled)
    return settled.reason();
  auto leader = nodes.wait_for_leader();
  if (!leader)
    return leader.reason();
  if (!writer.first_write_ms(clock::now()))
    return error{errc::timeout, "no write was acknowledged with a healthy cluster"};
  auto killed_at = clock::now();
  nodes.at(*leader).kill();
  auto gap = writer.first_write_ms(killed_at);
  if (!gap)
    return error{errc::timeout, "no write was acknowledged within 60 s of the leader's death"};
  if (auto restarted = nodes.start(); !restarted)
    return restarted.reason();
  return round_result{*leader, *gap};
}

/// The node that leads the most groups.
result<uint64_t> find_main_leader(cluster& nodes) {
  std::pair<uint64_t, uint64_t> most; // The number of groups, and the node.
  for (uint64_t node = 1; node <= nodes.size(); ++node) {
    const auto led = nodes.demand(node, "led", "led", round_limit);
    if (!led)
      return led.reason();
    most = std::max(most, {std::stoull(*led), node});
  }
  if (most.first == 0)
    return error{errc::no_leader, "no node leads a group"};
  return most.second;
}

/// Kills the main leader of a new cluster, and times one write to each group through another node.
result<round_result> run_round_of_groups(const bench_options& options, const node_options& settings,
                                         const std::string& path) {
  std::error_code ignored; // The nodes report a missing directory.
  std::filesystem::create_directory(path, ignored);
  auto nodes = cluster::prepare(options, path);
  if (!nodes)
    return nodes.reason();
  if (auto started = start_with_all_voters(*nodes); !started)
    return started.reason();
  const auto order = [&](uint64_t node, const std::string& what) {
    return nodes->demand(node, what + ' ' + std::to_string(options.payload_bytes), "done",
                         round_limit);
  };
  auto done = order(1, "write 1");
  const auto victim = done ? find_main_leader(*nodes) : done.reason();
  if (!victim)
    return victim.reason();
  const auto survivor = *victim % nodes->size() + 1;
  if (options.is_busy)
    done = order(survivor, "load 1000000000");
  if (!done)
    return done.reason();
  std::this_thread::sleep_for(std::chrono::milliseconds{
    settings.tick_ms * (settings.quiesce_ticks + settings.election_ticks)});
  const auto killed_at = clock::now();
  nodes->at(*victim).kill();
  done = order(survivor, "write 1");
  const std::chrono::duration<double, std::milli> gap = clock::now() - killed_at;
  nodes->kill_all();
  if (!done)
    return done.reason();
  return round_result{.killed = *victim, .ms = gap.count()};
}

} // namespace

result<bool> measure_failover(const bench_options& options) {
  if (options.nodes < 3)
    return error{errc::invalid_option, "--nodes: a failover needs at least 3"};
  bench_options first = options;
  first.id = 1;
  first.members = "1=127.0.0.1:1";
  auto settings = make_node_options(first);
  if (!settings)
    return settings.reason();
  auto timeout_ms = static_cast<double>(settings->tick_ms * settings->election_ticks);
  auto directory = run_directory::make(options.data, options.keep);
  if (!directory)
    return directory.reason();
  (options.json ? std::cerr : std::cout)
    << "caucus-bench: failover, " << options.nodes << " nodes on 127.0.0.1, "
    << directory->file_system() << " (" << options.data << "), election timeout " << timeout_ms
    << " ms, " << options.rounds << " rounds" << std::endl;
  auto nodes = cluster::prepare(options, directory->path());
  if (!nodes)
    return nodes.reason();
  if (auto started = options.groups == 0 ? start_with_all_voters(*nodes) : result<void>{}; !started)
    return started.reason();
  persistent_writer writer{*nodes};
  std::vector<double> gaps;
  for (uint64_t round = 1; round <= options.rounds; ++round) {
    auto done =
      options.groups == 0
        ? run_round(*nodes, writer)
        : run_round_of_groups(options, *settings, directory->path() + "/" + std::to_string(round));
    if (!done) {
      directory->keep();
      return error{done.reason().code, "round " + std::to_string(round) + ": " + done.reason().what
                                         + " (kept: " + directory->path() + ")"};
    }
    gaps.push_back(done->ms);
    if (!options.json)
      std::printf("round %2llu: killed node %llu, written again after %.0f ms\n",
                  static_cast<unsigned long long>(round),
                  static_cast<unsigned long long>(done->killed), done->ms);
    std::fflush(stdout);
  }
  auto in_order = gaps;
  std::sort(in_order.begin(), in_order.end());
  auto half = in_order.size() / 2;
  auto median = in_order.size() % 2 ? in_order[half] : (in_order[half - 1] + in_order[half]) / 2;
  auto ratio = median / timeout_ms;
  const auto ratio_max = options.groups == 0 ? ratio_max_of_one : ratio_max_of_many;
  if (options.json) {
    std::printf("{\"rounds\":%zu,\"gaps_ms\":[", gaps.size());
    for (size_t i = 0; i < gaps.size(); ++i)
      std::printf("%s%.0f", i ? "," : "", gaps[i]);
    std::printf("],\"median_ms\":%.0f,\"max_ms\":%.0f,\"election_timeout_ms\":%.0f,"
                "\"ratio\":%.2f}\n",
                median, in_order.back(), timeout_ms, ratio);
  } else {
    std::printf("median %.0f ms, longest %.0f ms; median is %.2f x the election timeout of %.0f "
                "ms (limit %.2f)\n",
                median, in_order.back(), ratio, timeout_ms, ratio_max);
  }
  return ratio <= ratio_max;
}

} // namespace caucus::bench
