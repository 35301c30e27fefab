#include "apps/bench/actors/actor_speed.hpp"

#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"

#include <thread>

namespace caucus::bench {

namespace {

constexpr auto many_kind = "many";

/// Transfers a second. The time runs until all replicas have executed the last of their messages.
result<double> measure_transfers(caf::actor_system& system, const named_actors<tally_actor>& all,
                                 const bench_options& options, std::chrono::nanoseconds duration) {
  using steady = std::chrono::steady_clock;
  const auto count = options.actors / 100;
  const question transfer = [&](caf::event_based_actor* self, const answer_handler& then) {
    self
      ->request(all[tally_name(random_below(count))], caf::infinite, caf::sub_atom{},
                tally_name(random_below(count)))
      .then([then](int64_t) { then({}); }, on_error(self, then));
  };
  const auto delivered_before = tally::deliveries.load();
  const auto began = steady::now();
  const auto sent = ask_while(system, options.clients.front(), transfer,
                              [end = began + duration] { return steady::now() < end; });
  if (!sent)
    return sent.reason();
  const auto wanted = delivered_before + *sent * std::min<uint64_t>(options.nodes, 3);
  while (tally::deliveries < wanted) {
    if (steady::now() > began + duration + patience)
      return error{errc::timeout, "the transfers' messages aren't delivered"};
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return static_cast<double>(*sent) / std::chrono::duration<double>{steady::now() - began}.count();
}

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
  std::vector<way> ways{
    {"one replicated actor", asks<uint64_t>(nodes.counters.front(), caf::put_atom{}, std::string{}),
     &system},
    *few,
    *many,
    {.name = "transfers", .run = [&](std::chrono::nanoseconds duration) {
       return measure_transfers(system, first.actors<tally_actor>(tally_kind), options, duration);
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
