// caucus-bench: throughput, latency, cost and failover time of a cluster on this machine, and
// what its log does beside what the disk can do.

#include "apps/bench/actors/actor_scale.hpp"
#include "apps/bench/actors/actor_speed.hpp"
#include "apps/bench/actors/call_speed.hpp"
#include "apps/bench/actors/form_speed.hpp"
#include "apps/bench/actors/remote_speed.hpp"
#include "apps/bench/actors/typed_speed.hpp"
#include "apps/bench/groups/failover.hpp"
#include "apps/bench/groups/group_speed.hpp"
#include "apps/bench/groups/interference.hpp"
#include "apps/bench/groups/large_speed.hpp"
#include "apps/bench/groups/restart.hpp"
#include "apps/bench/groups/throughput.hpp"
#include "apps/bench/log/recovery.hpp"
#include "apps/bench/log/wal_speed.hpp"
#include "apps/bench/node/node_main.hpp"

#include <csignal>
#include <iostream>

int main(int argc, char** argv) {
  using namespace caucus::bench;
  auto options = parse_command_line(argc, argv);
  if (!options) {
    std::cerr << "caucus-bench: " << options.reason().what << '\n';
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN); // A node that died is noticed by its answers.
  caucus::result<bool> passed = true;
  switch (options->mode) {
    case bench_mode::help: std::cout << help_text(); return 0;
    case bench_mode::node: return node_main(*options);
    case bench_mode::failover: passed = measure_failover(*options); break;
    case bench_mode::wal: passed = measure_wal(*options); break;
    case bench_mode::recovery: passed = measure_recovery(*options); break;
    case bench_mode::restart: passed = measure_restart(*options); break;
    case bench_mode::collection: passed = measure_collection(*options); break;
    case bench_mode::snapshot: passed = measure_snapshot(*options); break;
    case bench_mode::replicated: passed = measure_replicated(*options); break;
    case bench_mode::remote: passed = measure_remote(*options); break;
    case bench_mode::groups: passed = measure_groups(*options); break;
    case bench_mode::large: passed = measure_large(*options); break;
    case bench_mode::forms: passed = measure_forms(*options); break;
    case bench_mode::calls: passed = measure_calls(*options); break;
    case bench_mode::actors: passed = measure_actors(*options); break;
    case bench_mode::actor_scale: passed = measure_actor_scale(*options); break;
    case bench_mode::throughput: passed = measure_throughput(*options); break;
  }
  if (!passed) {
    std::cerr << "caucus-bench: " << passed.reason().what << '\n';
    return 2;
  }
  return *passed ? 0 : 1;
}
