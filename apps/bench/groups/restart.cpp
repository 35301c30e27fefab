#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/median.hpp"
#include "apps/bench/harness/proc_usage.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/measurements.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <print>
#include <thread>

namespace caucus::bench {

namespace {

using clock = child_process::clock;
/// For filling the logs, and for applying them.
constexpr auto fill_limit = std::chrono::minutes(30);
/// How long the killed node is away: its groups have got other leaders meanwhile, and those sleep.
constexpr auto away = std::chrono::seconds(12);
constexpr double seconds_max = 3;
constexpr uint64_t killed = 1;
/// What the log takes for a command besides its bytes, about.
constexpr uint64_t log_bytes_per_command = 96;

struct timed_restart {
  double ready_s = 0;   ///< All groups opened.
  double applied_s = 0; ///< And everything applied.
  double cpu_s = 0;     ///< Of the restarted process until then.
};

void wait_until_applied(cluster& nodes, uint64_t node, uint64_t commands) {
  nodes.demand(node, "applied " + std::to_string(commands), "applied");
}

timed_restart restart(cluster& nodes, uint64_t commands) {
  nodes.at(killed).kill();
  std::this_thread::sleep_for(away);
  timed_restart took;
  const auto begin = clock::now();
  nodes.start();
  took.ready_s = seconds_since(begin);
  wait_until_applied(nodes, killed, commands);
  took.applied_s = seconds_since(begin);
  const pid_t pid = nodes.at(killed).pid();
  took.cpu_s = static_cast<double>(read_usage({&pid, 1}).cpu_us) / 1e6;
  return took;
}

uint64_t log_bytes(const std::string& path) {
  uint64_t bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator{path})
    if (file.path().extension() == ".log")
      bytes += file.file_size();
  return bytes;
}

void tell(const bench_options& options, uint64_t commands, uint64_t bytes,
          const std::vector<timed_restart>& all, const timed_restart& median) {
  if (options.json) {
    nlohmann::ordered_json point{{"groups", options.groups},
                                 {"commands_per_group", commands},
                                 {"payload_bytes", options.payload_bytes},
                                 {"log_file_bytes", bytes},
                                 {"ready_s", median.ready_s},
                                 {"applied_s", median.applied_s},
                                 {"cpu_s", median.cpu_s},
                                 {"applied_s_max", seconds_max}};
    std::println("{}", point.dump());
    return;
  }
  for (const auto& x : all)
    std::println("restarted: groups open after {:.2f} s, all applied after {:.2f} s (CPU {:.2f} s)",
                 x.ready_s, x.applied_s, x.cpu_s);
  std::println("{} groups, {} commands of {} bytes each, {:.2f} GB of log files: median {:.2f} s "
               "(at most {:.0f} wanted)",
               options.groups, commands, options.payload_bytes, static_cast<double>(bytes) / 1e9,
               median.applied_s, seconds_max);
}

bool measure_in(const bench_options& options, const std::string& path) {
  cluster nodes{options, path, fill_limit};
  const auto per_command = options.payload_bytes + log_bytes_per_command;
  const auto commands = std::max<uint64_t>(options.bytes / options.groups / per_command, 1);
  std::println(stderr, "event=filling groups={} commands_each={}", options.groups, commands);
  nodes.demand(killed, std::format("fill {} {}", commands, options.payload_bytes), "filled");
  for (const auto node : nodes.ids())
    wait_until_applied(nodes, node, commands);
  std::vector<timed_restart> all;
  for (uint64_t round = 0; round < options.rounds; ++round)
    all.push_back(restart(nodes, commands));
  const auto median = median_by(all, &timed_restart::applied_s);
  tell(options, commands, log_bytes(nodes.directory_of(killed)), all, median);
  return median.applied_s <= seconds_max;
}

} // namespace

bool measure_restart(const bench_options& options) {
  if (options.nodes < 3)
    fail("--nodes: a restart needs at least 3");
  run_directory directory{options.data, options.keep};
  return directory.keep_on_failure([&] { return measure_in(options, directory.path()); });
}

} // namespace caucus::bench
