#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/measurements.hpp"

#include <nlohmann/json.hpp>

#include <fstream>
#include <print>

namespace caucus::bench {

namespace {

constexpr auto scale_request_limit = std::chrono::minutes{30};

/// A line of /proc/PID/status, such as VmRSS, in MiB.
double status_mib(pid_t process, const std::string& field) {
  std::ifstream status{"/proc/" + std::to_string(process) + "/status"};
  double kib = 0;
  for (std::string word; status >> word;)
    if (word == field + ":")
      status >> kib;
  return kib / 1024;
}

class scale_run {
public:
  scale_run(const bench_options& options, const std::string& path)
    : nodes_{options, path, scale_request_limit}, options_{options} {}

  struct costs {
    double command_us = 0;
    double snapshot_byte_ns = 0;
  };

  /// Grows to so many actors, and measures under random writes.
  costs grow_to(uint64_t actors) {
    nodes_.demand(1, std::format("create {} {}", std::exchange(actors_, actors), actors),
                  "created");
    double commands = 0, snapshot_ns = 0, snapshot_bytes = 0;
    nodes_.demand(1, load_line(options_.seconds * 1000), "loaded", commands);
    nodes_.demand(1, "snapshot", "snapshot", snapshot_ns, snapshot_bytes);
    return {static_cast<double>(options_.seconds) * 1e6 / commands, snapshot_ns / snapshot_bytes};
  }

  /// What the memory of the asked node grows by, in bytes for each name.
  double query_absent() {
    const auto count = actors_ / 5;
    nodes_.demand(1, "query " + std::to_string(count / 10), "queried"); // Buffers grow once.
    const auto before = status_mib(nodes_.at(1).pid(), "VmRSS");
    nodes_.demand(1, "query " + std::to_string(count), "queried");
    return (status_mib(nodes_.at(1).pid(), "VmRSS") - before) * (1 << 20)
           / static_cast<double>(count);
  }

  [[nodiscard]] double peak_mib() const {
    double most = 0;
    for (const auto process : nodes_.pids())
      most = std::max(most, status_mib(process, "VmHWM"));
    return most;
  }

  /// Seconds from SIGKILL until the last node has caught up in all shards. The writes go on.
  double restart_under_load() {
    const auto last = nodes_.size();
    const auto load = load_line(options_.seconds * 250);
    nodes_.demand(1, load, "loaded"); // Its shards are between two snapshots.
    nodes_.at(1).say(load);
    const auto began = std::chrono::steady_clock::now();
    nodes_.at(last).kill();
    nodes_.start();
    nodes_.demand(last, "serve", "serving");
    const auto took = seconds_since(began);
    run_step("the writes during the restart", [&] { nodes_.expect(1, load, "loaded"); });
    return took;
  }

private:
  [[nodiscard]] std::string load_line(uint64_t milliseconds) const {
    return std::format("load {} {} {}", actors_, options_.clients.front(), milliseconds);
  }

  cluster nodes_;
  const bench_options& options_;
  uint64_t actors_ = 0;
};

struct scale_figure {
  const char* name;
  double value;
  double at_most = 0; ///< 0: it has no target.
};

bool report_scale(std::initializer_list<scale_figure> figures, const bench_options& options) {
  bool passed = true;
  nlohmann::ordered_json all{{"actors", options.actors}};
  for (const auto& [name, value, at_most] : figures) {
    const bool is_met = at_most == 0 || value <= at_most;
    passed = passed && is_met;
    all[name] = value;
    if (!options.json && at_most == 0)
      std::println("{:36} {:9.2f}", name, value);
    else if (!options.json)
      std::println("{:36} {:9.2f}  {} {:.0f}", name, value, is_met ? "at most" : "MISSES", at_most);
  }
  if (options.json)
    std::println("{}", all.dump());
  return passed;
}

} // namespace

bool measure_actor_scale(const bench_options& options) {
  if (options.nodes != 3)
    fail("--nodes: this measurement needs 3");
  const run_directory directory{options.data, options.keep};
  scale_run run{options, directory.path()};
  const auto few = run.grow_to(options.actors / 10);
  const auto all = run.grow_to(options.actors);
  const auto queried_bytes = run.query_absent();
  const auto peak_before_kill = run.peak_mib();
  const auto restart = run.restart_under_load();
  return report_scale({{"command_us_of_a_tenth", few.command_us},
                       {"command_us", all.command_us},
                       {"command_ratio", all.command_us / few.command_us, 2},
                       {"snapshot_byte_ns_of_a_tenth", few.snapshot_byte_ns},
                       {"snapshot_byte_ns", all.snapshot_byte_ns},
                       {"snapshot_byte_ratio", all.snapshot_byte_ns / few.snapshot_byte_ns, 2},
                       {"memory_bytes_per_queried_name", queried_bytes},
                       {"peak_resident_mib", std::max(peak_before_kill, run.peak_mib()), 1024},
                       {"restart_seconds", restart, 15}},
                      options);
}

} // namespace caucus::bench
