#include "apps/bench/actors/actor_speed.hpp"

#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"

#include <thread>

namespace caucus::bench {

namespace {

constexpr auto many_kind = "many";

/// The leaders of shards are on all nodes. So are those of these groups.
result<bool> compare_one_caller(caf::actor_system& system, node& first, way named_way,
                                const bench_options& options) {
  std::vector<question> groups;
  for (uint32_t number = 0; number < kind_options{}.shards; ++number) {
    const auto group = first.begin_group<tally_actor>("placed/" + std::to_string(number));
    if (!group)
      return group.reason();
    groups.push_back(asks<int64_t>(*group, caf::put_atom{}));
  }
  std::vector<way> ways{{"placed groups", in_turn(std::move(groups)), &system},
                        std::move(named_way)};
  if (const auto measured = measure_in_turns(ways, options); !measured)
    return measured.reason();
  return report(ways, {{1, 0, 1 / 1.2}}, options);
}

result<bool> compare_actors(caf::actor_system& system, local_cluster& nodes,
                            const bench_options& options) {
  for (auto& one : nodes.nodes())
    if (!one.offer_actors(tally_kind, make_tally()) || !one.offer_actors(many_kind, make_tally())
        || !one.offer("placed", make_tally()))
      return error{errc::invalid_option, "the nodes can't offer named actors with these options"};
  auto& first = nodes.nodes().front();
  const auto among = [&](const char* kind, uint64_t count) -> result<way> {
    const auto all = first.actors<tally_actor>(kind);
    if (const auto created = create_actors(system, all, 0, count); !created)
      return created.reason();
    return way{std::to_string(count) + " named actors",
               puts(all, [count] { return random_below(count); }), &system};
  };
  const auto few = among(tally_kind, options.actors / 100);
  if (!few)
    return few.reason();
  if (options.clients.front() == 1)
    return compare_one_caller(system, first, *few, options);
  const auto many = among(many_kind, options.actors);
  if (!many)
    return many.reason();
  std::vector<way> ways{{"one replicated actor",
                         asks<uint64_t>(nodes.counters.front(), caf::put_atom{}, std::string{}),
                         &system},
                        *few,
                        *many,
                        {.name = "transfers", .run = [&](std::chrono::nanoseconds duration) {
                           return measure_transfers(system, first.actors<tally_actor>(tally_kind),
                                                    options.actors / 100, options, duration);
                         }}};
  if (const auto measured = measure_in_turns(ways, options); !measured)
    return measured.reason();
  return report(ways, {{1, 0, 0.5}, {2, 0, 0.2}, {3, 1, 0.35}}, options);
}

} // namespace

result<bool> measure_actors(const bench_options& options) {
  return with_local_cluster(options, [&](caf::actor_system& system, local_cluster& nodes) {
    return compare_actors(system, nodes, options);
  });
}

} // namespace caucus::bench
