#include "apps/bench/harness/asked_ways.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/harness/payloads.hpp"
#include "apps/bench/log/raw_log.hpp"
#include "apps/bench/measurements.hpp"

#include <future>

namespace caucus::bench {

namespace {

/// A plain writer syncs after so many commands.
constexpr size_t commands_per_sync = 16;

/// Commands a second that each of the writers makes durable while all of them write.
double write_together(std::vector<raw_log>& writers, size_t command_bytes,
                      std::chrono::nanoseconds duration) {
  std::vector<std::future<double>> running;
  running.reserve(writers.size());
  for (auto& one : writers)
    running.push_back(std::async(std::launch::async, [&one, command_bytes, duration] {
      return one.measure(sync_way::fdatasync_fresh, commands_per_sync * command_bytes, duration);
    }));
  double syncs = 0;
  for (auto& one : running)
    syncs += one.get();
  return syncs * commands_per_sync / static_cast<double>(writers.size());
}

bool compare_with_disk(caf::actor_system& system, local_cluster& nodes,
                       const bench_options& options) {
  std::vector<raw_log> writers;
  for (const auto& directory : nodes.directories)
    writers.emplace_back(directory);
  rng random{1};
  const auto size = options.payload_bytes;
  std::vector<way> ways{
    {.name = "plain writers",
     .run = [&](auto duration) { return write_together(writers, size, duration); }},
    {"random bytes", commits(nodes.bytes, random_bytes(random, size)), &system},
    {"JSON", commits(nodes.bytes, json_lines(random, size)), &system},
  };
  return compare(std::move(ways), {{1, 0, 0.8}, {2, 1, 1.0}}, options);
}

} // namespace

bool measure_large(const bench_options& options) {
  const node_options usual;
  if (options.payload_bytes < usual.compress_bytes_min)
    fail("--payload: this measurement needs at least {}", usual.compress_bytes_min);
  if (const auto room = usual.uncommitted_bytes_max / 2;
      options.clients.front() * options.payload_bytes > room)
    fail("--clients times --payload may be at most {}: a group refuses commands when too many "
         "bytes wait",
         room);
  return with_local_cluster(options, compare_with_disk);
}

} // namespace caucus::bench
