#include "apps/bench/harness/asked_ways.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/harness/proc_usage.hpp"
#include "apps/bench/measurements.hpp"

#include <array>
#include <dlfcn.h>
#include <malloc.h>
#include <nlohmann/json.hpp>
#include <print>
#include <unistd.h>

namespace caucus::bench {

namespace {

constexpr double replica_kib_max = 6;

/// Without the free pages that the allocator would keep for a while.
double resident_kib() {
  using control = int (*)(const char*, void*, size_t*, void*, size_t);
  if (auto* const jemalloc = reinterpret_cast<control>(::dlsym(RTLD_DEFAULT, "mallctl")))
    jemalloc("arena.4096.purge", nullptr, nullptr, nullptr, 0); // MALLCTL_ARENAS_ALL.
  else
    ::malloc_trim(0);
  return read_usage(std::array{::getpid()}).rss_mib * 1024;
}

/// Each command goes to the next of the groups, so that all of them are active.
question asks_in_turn(std::span<const group_actor> groups, const shared_bytes& payload) {
  std::vector<question> each;
  each.reserve(groups.size());
  for (const auto& group : groups)
    each.push_back(commits(group, payload));
  return in_turn(std::move(each));
}

bool report_memory(double new_kib, double used_kib, const bench_options& options) {
  const bool passed = std::max(new_kib, used_kib) <= replica_kib_max;
  const nlohmann::ordered_json point{{"idle_replica_kib", new_kib},
                                     {"idle_replica_kib_after_load", used_kib},
                                     {"idle_replica_kib_max", replica_kib_max},
                                     {"passed", passed}};
  if (options.json)
    std::println("{}", point.dump());
  else
    std::println("an idle replica: {:.1f} KiB, and {:.1f} KiB after the load: {} {:.0f}", new_kib,
                 used_kib, passed ? "at most" : "MISSES", replica_kib_max);
  return passed;
}

bool compare_groups(caf::actor_system& system, local_cluster& nodes, const bench_options& options) {
  const auto kib_before = resident_kib();
  const auto leaders = nodes.open_groups(options.groups);
  const auto idle_replica_kib = [&] {
    nodes.wait_for_sleep(options.groups);
    return (resident_kib() - kib_before) / static_cast<double>(options.groups * options.nodes);
  };
  const auto new_kib = idle_replica_kib();
  const auto payload = shared_bytes::copy_of(std::string(options.payload_bytes, 'x'));
  const auto way_of = [&](uint64_t count) -> way {
    return {.name = count == 1 ? "one group" : std::to_string(count) + " groups",
            .ask = asks_in_turn(std::span{leaders}.first(count), payload),
            .from = &system,
            .after_turn = [&nodes, count] { nodes.wait_for_sleep(count - 1); }};
  };
  std::vector<way> ways{way_of(1), way_of(options.groups / 10), way_of(options.groups),
                        way_of(options.groups / 10)};
  ways.back().name += ", 8 x clients";
  ways.back().client_factor = 8;
  const bool is_fast = compare(std::move(ways), {{1, 0, 0.4}, {3, 0, 0.6}, {2, 1, 0.7}}, options);
  return report_memory(new_kib, idle_replica_kib(), options) && is_fast;
}

} // namespace

bool measure_groups(const bench_options& options) {
  if (options.groups < 20)
    fail("--groups: this measurement needs at least 20");
  return with_local_cluster(options, compare_groups);
}

} // namespace caucus::bench
