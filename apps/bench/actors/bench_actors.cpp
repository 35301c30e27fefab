#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/harness/seconds_since.hpp"

#include <random>
#include <thread>

namespace caucus::bench {

uint64_t random_below(uint64_t count) {
  thread_local rng random{std::random_device{}()};
  return random.below(count);
}

question puts(const named_actors<tally_actor>& all, std::function<uint64_t()> choose) {
  return asks_chosen<int64_t>(
    [all, choose = std::move(choose)] { return all[tally_name(choose())]; }, caf::put_atom{});
}

void create_actors(caf::actor_system& system, const named_actors<tally_actor>& all, uint64_t first,
                   uint64_t end) {
  constexpr uint64_t creating_clients = 4000;
  std::atomic<uint64_t> admitted{first};
  std::atomic<uint64_t> next{first};
  ask_while(system, creating_clients, puts(all, [&] { return next++; }),
            [&] { return admitted++ < end; });
}

double measure_until_delivered(caf::actor_system& system, const question& ask,
                               const bench_options& options, std::chrono::nanoseconds duration) {
  using steady = std::chrono::steady_clock;
  const auto delivered_before = tally::deliveries.load();
  const auto began = steady::now();
  const auto sent = ask_while(system, options.clients.front(), ask,
                              [end = began + duration] { return steady::now() < end; });
  const auto wanted = delivered_before + sent;
  while (tally::deliveries < wanted) {
    if (steady::now() > began + duration + patience)
      fail("the messages aren't delivered");
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return static_cast<double>(sent) / seconds_since(began);
}

double measure_transfers(caf::actor_system& system, const named_actors<tally_actor>& all,
                         uint64_t count, const bench_options& options,
                         std::chrono::nanoseconds duration) {
  const question transfer = [&](caf::event_based_actor* self, const answer_handler& then) {
    self
      ->request(all[tally_name(random_below(count))], caf::infinite, caf::sub_atom{},
                tally_name(random_below(count)))
      .then([then](int64_t) { then({}); }, on_error(self, then));
  };
  return measure_until_delivered(system, transfer, options, duration);
}

} // namespace caucus::bench
