#include "apps/bench/actors/actor_scale.hpp"

#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"

#include <nlohmann/json.hpp>

#include <cstdio>
#include <fstream>
#include <iostream>
#include <sstream>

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

/// Throws `error`: a measurement that lacks a step has no result.
class scale_run {
public:
  scale_run(cluster& nodes, const bench_options& options) : nodes_{nodes}, options_{options} {}

  struct costs {
    double command_us = 0;
    double snapshot_byte_ns = 0;
  };

  /// Grows to so many actors, and measures under random writes.
  costs grow_to(uint64_t actors) {
    ask(1,
        "create " + std::to_string(std::exchange(actors_, actors)) + " " + std::to_string(actors),
        "created");
    const auto commands = ask(1, load_line(options_.seconds * 1000), "loaded").at(0);
    const auto snapshot = ask(1, "snapshot", "snapshot");
    return {static_cast<double>(options_.seconds) * 1e6 / commands,
            snapshot.at(0) / snapshot.at(1)};
  }

  /// What the memory of the asked node grows by, in bytes for each name.
  double query_absent() {
    const auto count = actors_ / 5;
    ask(1, "query " + std::to_string(count / 10), "queried"); // Buffers grow once.
    const auto before = status_mib(nodes_.at(1).pid(), "VmRSS");
    ask(1, "query " + std::to_string(count), "queried");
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
    ask(1, load_line(options_.seconds * 250), "loaded"); // Its shards are between two snapshots.
    nodes_.at(1).say(load_line(options_.seconds * 250));
    const auto began = std::chrono::steady_clock::now();
    nodes_.at(last).kill();
    if (const auto started = nodes_.start(); !started)
      throw started.reason();
    ask(last, "serve", "serving");
    const auto took = seconds_since(began);
    const auto loaded = nodes_.at(1).hear(child_process::clock::now() + scale_request_limit);
    if (!loaded || !loaded->starts_with("loaded"))
      throw error{errc::unreachable,
                  "the writes during the restart: " + loaded.value_or("no answer")};
    return took;
  }

private:
  [[nodiscard]] std::string load_line(uint64_t milliseconds) const {
    return "load " + std::to_string(actors_) + " " + std::to_string(options_.clients.front()) + " "
           + std::to_string(milliseconds);
  }
  std::vector<double> ask(uint64_t node, const std::string& request, const std::string& expected) {
    const auto answer = nodes_.demand(node, request, expected, scale_request_limit);
    if (!answer)
      throw answer.reason();
    std::istringstream words{*answer};
    return {std::istream_iterator<double>{words}, {}};
  }

  cluster& nodes_;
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
      std::printf("%-36s %9.2f\n", name, value);
    else if (!options.json)
      std::printf("%-36s %9.2f  %s %.0f\n", name, value, is_met ? "at most" : "MISSES", at_most);
  }
  if (options.json)
    std::cout << all.dump() << std::endl;
  return passed;
}

} // namespace

result<bool> measure_actor_scale(const bench_options& options) {
  if (options.nodes != 3)
    return error{errc::invalid_option, "--nodes: this measurement needs 3"};
  auto directory = run_directory::make(options.data, options.keep);
  auto nodes = directory ? cluster::prepare(options, directory->path()) : directory.reason();
  if (const auto started = nodes ? nodes->start() : nodes.reason(); !started)
    return started.reason();
  try {
    scale_run run{*nodes, options};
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
  } catch (const error& why) {
    return why;
  }
}

} // namespace caucus::bench
