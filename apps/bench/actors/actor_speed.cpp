#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/measurements.hpp"

namespace caucus::bench {

namespace {

constexpr auto many_kind = "many";

/// The leaders of shards are on all nodes. So are those of these groups.
bool compare_one_caller(caf::actor_system& system, node& first, way named_way,
                        const bench_options& options) {
  std::vector<question> groups;
  for (uint32_t number = 0; number < kind_options{}.shards; ++number) {
    const auto group = require(first.begin_group<tally_actor>("placed/" + std::to_string(number)));
    groups.push_back(asks<int64_t>(group, caf::put_atom{}));
  }
  return compare({{"placed groups", in_turn(std::move(groups)), &system}, std::move(named_way)},
                 {{1, 0, 1 / 1.2}}, options);
}

bool compare_actors(caf::actor_system& system, local_cluster& nodes, const bench_options& options) {
  for (auto& one : nodes.nodes()) {
    require(one.offer_actors(tally_kind, make_tally()));
    require(one.offer_actors(many_kind, make_tally()));
    require(one.offer("placed", make_tally()));
  }
  auto& first = nodes.nodes().front();
  const auto among = [&](const char* kind, uint64_t count) {
    const auto all = first.actors<tally_actor>(kind);
    create_actors(system, all, 0, count);
    return way{std::to_string(count) + " named actors",
               puts(all, [count] { return random_below(count); }), &system};
  };
  const auto few = among(tally_kind, options.actors / 100);
  if (options.clients.front() == 1)
    return compare_one_caller(system, first, few, options);
  const auto transfers = [&](std::chrono::nanoseconds duration) {
    return measure_transfers(system, first.actors<tally_actor>(tally_kind), options.actors / 100,
                             options, duration);
  };
  const auto to_one = asks<uint64_t>(nodes.counters.front(), caf::put_atom{}, std::string{});
  std::vector<way> ways{{"one replicated actor", to_one, &system},
                        few,
                        among(many_kind, options.actors),
                        {.name = "transfers", .run = transfers}};
  return compare(std::move(ways), {{1, 0, 0.5}, {2, 0, 0.2}, {3, 1, 0.35}}, options);
}

} // namespace

bool measure_actors(const bench_options& options) {
  return with_local_cluster(options, compare_actors);
}

} // namespace caucus::bench
