#include "apps/bench/harness/asked_ways.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/measurements.hpp"
#include "caucus/connect.hpp"

#include <caf/io/middleman.hpp>

#include <optional>

namespace caucus::bench {

namespace {

/// What stands for another program: a system of its own, with CAF's network.
struct program {
  struct configuration : caf::actor_system_config {
    explicit configuration(const bench_options& from) {
      spelling::load<caf::io::middleman>(*this);
      setup(*this);
      caf::put(content, "insecure", from.tls_cert.empty());
      if (from.tls_cert.empty())
        return;
      caf::put(content, "tls-cert", from.tls_cert);
      caf::put(content, "tls-key", from.tls_key);
      caf::put(content, "tls-ca", from.tls_ca);
    }
  };

  explicit program(const bench_options& from) : config{from} {}

  configuration config;
  caf::actor_system system{config};
};

bench_options without_certificate(bench_options x) {
  x.tls_cert = x.tls_key = x.tls_ca = "";
  return x;
}

} // namespace

bool measure_remote(const bench_options& options) {
  const run_directory directory{options.data, options.keep};
  const run_directory second{options.data, options.keep};
  const auto plain = without_certificate(options);
  program members{plain};
  program outside{plain};
  std::optional<program> trusted; // Outlives the handles in `ways`, as all systems do.
  std::optional<local_cluster> encrypted;
  local_cluster nodes{members.system, plain, directory.path()};
  const auto port = members.system.middleman().publish(nodes.counters.front(), 0, "127.0.0.1");
  if (!port)
    fail("{}", render(members.system, port.error()));
  const auto by_caf = outside.system.middleman().remote_actor<counter_actor>("127.0.0.1", *port);
  if (!by_caf)
    fail("{}", render(outside.system, by_caf.error()));

  const std::string payload(options.payload_bytes, 'x');
  const auto commands = [&](const counter_actor& to) {
    return asks<uint64_t>(to, caf::put_atom{}, payload);
  };
  std::vector<way> ways{
    {"in the leader's process", commands(nodes.counters.front()), &members.system},
    {"caf::io::remote_actor", commands(*by_caf), &outside.system},
    {"connect, by CAF's network",
     commands(
       connect<counter_actor>(outside.system, {"127.0.0.1:" + std::to_string(*port)}, patience)),
     &outside.system},
    {"connect, by the node's port",
     commands(connect<counter_actor>(outside.system, "typed", {nodes.first_address}, patience)),
     &outside.system},
  };
  std::vector<target> targets{{3, 2, 1.0}};
  if (options.clients.front() > 1) // One alone waits for the consensus, whatever its way.
    targets.push_back({3, 1, 2.0});
  if (!options.tls_cert.empty()) {
    trusted.emplace(options);
    encrypted.emplace(members.system, options, second.path());
    ways.push_back({"the same with TLS",
                    commands(connect<counter_actor>(trusted->system, "typed",
                                                    {encrypted->first_address}, patience)),
                    &trusted->system});
    targets.push_back({4, 3, 0.75});
  }
  return compare(std::move(ways), targets, options);
}

} // namespace caucus::bench
