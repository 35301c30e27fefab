#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"

#include <caf/scoped_actor.hpp>

#include <random>
#include <thread>

namespace caucus::bench {

namespace {

struct asking_run {
  const question& ask;
  const std::function<bool()>& goes_on;
  answer_count answers{};
};

void ask_next(caf::event_based_actor* self, asking_run* run) {
  if (!run->goes_on())
    return self->quit();
  run->ask(self, [self, run](const std::string& failure) {
    run->answers.add(failure);
    ask_next(self, run);
  });
}

} // namespace

uint64_t random_below(uint64_t count) {
  thread_local rng random{std::random_device{}()};
  return random.below(count);
}

question puts(const named_actors<tally_actor>& all, std::function<uint64_t()> choose) {
  return
    [all, choose = std::move(choose)](caf::event_based_actor* self, const answer_handler& then) {
      self->request(all[tally_name(choose())], caf::infinite, caf::put_atom{})
        .then([then](int64_t) { then({}); }, on_error(self, then));
    };
}

result<uint64_t> ask_while(caf::actor_system& system, uint64_t clients, const question& ask,
                           const std::function<bool()>& goes_on) {
  asking_run run{ask, goes_on};
  std::vector<caf::actor> all;
  all.reserve(clients);
  for (uint64_t i = 0; i < clients; ++i)
    all.push_back(system.spawn(ask_next, &run));
  caf::scoped_actor { system } -> wait_for(all);
  if (const auto checked = run.answers.check(); !checked)
    return checked.reason();
  return run.answers.successes();
}

result<void> create_actors(caf::actor_system& system, const named_actors<tally_actor>& all,
                           uint64_t first, uint64_t end) {
  constexpr uint64_t creating_clients = 4000;
  std::atomic<uint64_t> admitted{first};
  std::atomic<uint64_t> next{first};
  const auto created = ask_while(system, creating_clients, puts(all, [&] { return next++; }),
                                 [&] { return admitted++ < end; });
  return created ? result<void>{} : created.reason();
}

result<double> measure_until_delivered(caf::actor_system& system, const question& ask,
                                       const bench_options& options,
                                       std::chrono::nanoseconds duration) {
  using steady = std::chrono::steady_clock;
  const auto delivered_before = tally::deliveries.load();
  const auto began = steady::now();
  const auto sent = ask_while(system, options.clients.front(), ask,
                              [end = began + duration] { return steady::now() < end; });
  if (!sent)
    return sent.reason();
  const auto wanted = delivered_before + *sent * std::min<uint64_t>(options.nodes, 3);
  while (tally::deliveries < wanted) {
    if (steady::now() > began + duration + patience)
      return error{errc::timeout, "the messages aren't delivered"};
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return static_cast<double>(*sent) / std::chrono::duration<double>{steady::now() - began}.count();
}

result<double> measure_transfers(caf::actor_system& system, const named_actors<tally_actor>& all,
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
