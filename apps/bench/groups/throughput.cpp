#include "apps/bench/harness/cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/measurements.hpp"

#include <filesystem>
#include <print>

namespace caucus::bench {

namespace {

struct point {
  uint64_t clients = 0;
  double ops_per_s = 0;
  double p50_us = 0;
  double p99_us = 0;
  double p999_us = 0;
  double cpu_us_per_op = 0;
  double ops_per_sync = 0;
  double rss_mib = 0;
  uint64_t errors = 0;
  uint64_t acknowledged = 0; ///< Warm-up included: all of it must be found.
  bool verified = false;
};

point run_load(cluster& nodes, const bench_options& options, uint64_t clients) {
  auto order = std::format("load {} {} {}", clients, options.payload_bytes, options.seconds);
  for (auto pid : nodes.pids())
    order += std::format(" {}", pid);
  point x{.clients = clients};
  nodes.demand(nodes.wait_for_leader(), order, "loaded", x.ops_per_s, x.p50_us, x.p99_us, x.p999_us,
               x.cpu_us_per_op, x.ops_per_sync, x.rss_mib, x.errors, x.acknowledged);
  return x;
}

/// One cluster from birth through SIGKILL of all to the count of what survived.
point measure_point(const bench_options& options, const std::string& path, uint64_t clients) {
  cluster nodes{options, path, std::chrono::seconds(options.seconds + 60)};
  auto measured = run_load(nodes, options, clients);
  nodes.kill_all();
  nodes.start();
  nodes.wait_for_leader();
  const auto found = nodes.wait_until_applied(measured.acknowledged);
  measured.verified = found.ok();
  if (!found)
    std::println(stderr, "caucus-bench: {} clients: {}", clients, found.reason().what);
  return measured;
}

void print(const point& x, bool as_json) {
  if (as_json)
    std::println(R"({{"clients":{},"ops_per_s":{:.0f},"p50_us":{:.1f},"p99_us":{:.1f},)"
                 R"("p999_us":{:.1f},"cpu_us_per_op":{:.2f},"ops_per_sync":{:.2f},)"
                 R"("rss_mib":{:.1f},"errors":{},"verified":{}}})",
                 x.clients, x.ops_per_s, x.p50_us, x.p99_us, x.p999_us, x.cpu_us_per_op,
                 x.ops_per_sync, x.rss_mib, x.errors, x.verified);
  else
    std::println("{:8} {:10.0f} {:9.1f} {:9.1f} {:10.1f} {:10.2f} {:9.2f} {:8.1f} {:7}  {}",
                 x.clients, x.ops_per_s, x.p50_us, x.p99_us, x.p999_us, x.cpu_us_per_op,
                 x.ops_per_sync, x.rss_mib, x.errors, x.verified ? "yes" : "NO");
}

void print_header(const bench_options& options, const run_directory& directory) {
  std::string changed;
  for (const auto& [name, value] : options.node)
    changed += std::format(" {}={}", name, value);
  std::println(options.json ? stderr : stdout, // With --json, stdout has objects only.
               "caucus-bench: {} nodes on 127.0.0.1, {} ({}), {}-byte commands, {} s a point,{}",
               options.nodes, directory.file_system(), options.data, options.payload_bytes,
               options.seconds, changed.empty() ? " default options" : changed);
  if (!options.json)
    std::println(" clients      ops/s    p50 us    p99 us   p99.9 us  cpu us/op  ops/sync  RSS MiB "
                 " errors  verified");
}

} // namespace

bool measure_throughput(const bench_options& options) {
  run_directory directory{options.data, options.keep};
  print_header(options, directory);
  bool all_verified = true;
  for (size_t i = 0; i < options.clients.size(); ++i) {
    const auto path = std::format("{}/point-{}", directory.path(), i + 1);
    const auto measured =
      directory.keep_on_failure([&] { return measure_point(options, path, options.clients[i]); });
    print(measured, options.json);
    all_verified = all_verified && measured.verified;
    std::error_code ignored; // The run's directory goes as a whole at the end.
    if (!options.keep && measured.verified)
      std::filesystem::remove_all(path, ignored);
  }
  if (!all_verified)
    directory.keep();
  return all_verified;
}

} // namespace caucus::bench
