// caucus-bench: throughput, latency, cost and failover time of a cluster on this machine, and
// what its log does beside what the disk can do.

#include "apps/bench/measurements.hpp"
#include "apps/bench/node/node_main.hpp"

#include <csignal>
#include <cstdio>
#include <iostream>

namespace caucus::bench {

namespace {

struct sub_command {
  std::string_view name;
  bool (*run)(const bench_options&);
  bench_options defaults{};
};

std::vector<sub_command> make_sub_commands() {
  const bench_options replicated{.clients = {256}, .seconds = 20, .rounds = 11};
  const bench_options named{.clients = {1000}, .seconds = 60, .rounds = 5, .actors = 10'000'000};
  auto named_without_leases = named;
  named_without_leases.has_leases = false;
  // Snapshots are made when the measurement says.
  const bench_options background{.clients = {16},
                                 .rounds = 3,
                                 .has_named_groups = true,
                                 .node = {{"snapshot-log-bytes", std::to_string(1ULL << 40)}}};
  return {
    {"failover", measure_failover},
    {"wal", measure_wal, {.seconds = 20, .rounds = 41}},
    {"recovery", measure_recovery, {.rounds = 7}},
    {"restart", measure_restart, {.payload_bytes = 8192, .rounds = 3, .groups = 10'000}},
    {"gc", measure_collection, background},
    {"snapshot", measure_snapshot, background},
    {"replicated", measure_replicated, replicated},
    {"remote", measure_remote, replicated},
    {"groups",
     measure_groups,
     {.clients = {1000}, .seconds = 30, .rounds = 5, .groups = 10'000, .has_leases = false}},
    {"large",
     measure_large,
     {.clients = {64}, .payload_bytes = 64 << 10, .seconds = 14, .rounds = 7, .compresses = true}},
    {"actors", measure_actors, named_without_leases},
    {"forms", measure_forms, named},
    {"calls", measure_calls, named},
    {"actor-scale", measure_actor_scale, named},
    {"node", node_main},
  };
}

bool run_sub_command(int argc, char** argv) {
  sub_command chosen{"", measure_throughput};
  for (const auto& known : make_sub_commands())
    if (argc > 1 && known.name == argv[1])
      chosen = known;
  const int skipped = chosen.name.empty() ? 0 : 1;
  const auto options = parse_command_line(argc - skipped, argv + skipped, chosen.defaults);
  return !options || chosen.run(*options);
}

} // namespace

} // namespace caucus::bench

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);            // A node that died is noticed by its answers.
  std::setvbuf(stdout, nullptr, _IOLBF, 0); // A pipe, too, gets each result at once.
  try {
    return caucus::bench::run_sub_command(argc, argv) ? 0 : 1;
  } catch (const std::runtime_error& failure) {
    std::cerr << "caucus-bench: " << failure.what() << '\n';
    return 2;
  }
}
