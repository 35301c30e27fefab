#include "apps/bench/harness/asked_ways.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/measurements.hpp"

namespace caucus::bench {

namespace {

bool compare_ways(caf::actor_system& system, local_cluster& nodes, const bench_options& options) {
  const auto plain = system.spawn( // Ends with its last handle.
    [](counter_actor::pointer, uint64_t count) -> counter_actor::behavior_type {
      return {[count](caf::put_atom, const std::string&) mutable { return ++count; },
              [](caf::get_atom) { return uint64_t{0}; }};
    },
    uint64_t{0});
  const std::string payload(options.payload_bytes, 'x');
  const auto& leader = nodes.counters.front();
  std::vector<question> queries;
  queries.reserve(nodes.counters.size());
  for (const auto& counter : nodes.counters)
    queries.push_back(asks<uint64_t>(counter, caf::get_atom{}));
  std::vector<way> ways{
    {"commands by bytes", commits(nodes.bytes, shared_bytes::copy_of(payload)), &system},
    {"commands", asks<uint64_t>(leader, caf::put_atom{}, payload), &system},
    {"queries", queries.front(), &system},
    {"queries by lease", asks<uint64_t>(reading(leader, consistency::lease), caf::get_atom{}),
     &system},
    {"a plain actor", asks<uint64_t>(plain, caf::get_atom{}), &system},
    {"queries on all nodes", in_turn(queries), &system},
  };
  // One caller waits for each step, many share them.
  const bool is_alone = options.clients.front() == 1;
  auto targets = is_alone ? std::vector<target>{{1, 0, 1 / 1.1}}
                          : std::vector<target>{{1, 0, 0.8}, {2, 1, 2.0}, {3, 4, 0.6}, {5, 1, 4.0}};
  if (is_alone && nodes.counters.size() > 1) {
    ways.push_back({"commands on a follower",
                    asks<uint64_t>(nodes.counters.back(), caf::put_atom{}, payload), &system});
    targets.push_back({6, 1, 1 / 1.5});
  }
  return compare(std::move(ways), targets, options);
}

} // namespace

bool measure_replicated(const bench_options& options) {
  return with_local_cluster(options, compare_ways);
}

} // namespace caucus::bench
