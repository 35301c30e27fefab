#include "apps/bench/harness/asked_ways.hpp"

#include "apps/bench/harness/paired_rounds.hpp"
#include "apps/bench/harness/proc_usage.hpp"

#include <array>
#include <atomic>
#include <cmath>
#include <cstdio>
#include <iostream>
#include <nlohmann/json.hpp>
#include <thread>
#include <unistd.h>

namespace caucus::bench {

namespace {

/// What the clients of one turn share.
struct running_turn {
  answer_count answers{};
  std::atomic<uint64_t> alive{0};
  std::atomic<bool> is_over{false};
};

void ask_again(caf::event_based_actor* self, const question& ask, running_turn* in) {
  if (in->is_over) {
    --in->alive;
    self->quit();
    return;
  }
  ask(self, [=, &ask](const std::string& failure) {
    in->answers.add(failure);
    ask_again(self, ask, in);
  });
}

/// Answers a second, to so many actors that have one question outstanding each.
result<double> measure(way& how, uint64_t clients, std::chrono::nanoseconds duration) {
  auto& system = *how.from;
  const auto& ask = how.ask;
  running_turn now;
  now.alive = clients;
  for (uint64_t i = 0; i < clients; ++i)
    system.spawn([&](caf::event_based_actor* self, running_turn* in) { ask_again(self, ask, in); },
                 &now);
  std::this_thread::sleep_for(duration / 4); // To get going.
  const auto before = now.answers.successes();
  const auto begin = std::chrono::steady_clock::now();
  const std::array this_process{::getpid()};
  const auto cpu_us_before = read_usage(this_process).cpu_us;
  std::this_thread::sleep_for(duration);
  const auto answered = now.answers.successes() - before;
  how.cpu_us.push_back(static_cast<double>(read_usage(this_process).cpu_us - cpu_us_before)
                       / static_cast<double>(std::max<uint64_t>(answered, 1)));
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  now.is_over = true;
  while (now.alive > 0)
    std::this_thread::yield();
  if (const auto checked = now.answers.check(); !checked)
    return checked.reason();
  return static_cast<double>(answered) / took.count();
}

} // namespace

question commits(const group_actor& group, const shared_bytes& payload) {
  return [group, payload](caf::event_based_actor* self, const answer_handler& then) {
    self->request(group, caf::infinite, command{.payload = payload})
      .then(
        [then](const outcome& x) {
          then(x.kind == outcome_kind::committed ? "" : to_string(error{x.reason, x.detail}));
        },
        on_error(self, then));
  };
}

question in_turn(std::vector<question> all) {
  return [all = std::move(all), next = std::make_shared<std::atomic<size_t>>()](
           caf::event_based_actor* self, answer_handler then) {
    all[next->fetch_add(1, std::memory_order_relaxed) % all.size()](self, std::move(then));
  };
}

result<void> measure_in_turns(std::vector<way>& ways, const bench_options& options) {
  const auto duration = std::chrono::nanoseconds{std::chrono::seconds{options.seconds}}
                        / (options.rounds * ways.size());
  for (uint64_t round = 0; round < options.rounds; ++round)
    for (size_t i = 0; i < ways.size(); ++i) {
      auto& next = ways[(i + round) % ways.size()];
      auto reached = next.run
                       ? next.run(duration)
                       : measure(next, options.clients.front() * next.client_factor, duration);
      if (!reached)
        return error{reached.reason().code, next.name + ": " + reached.reason().what};
      next.reached.push_back(*reached);
      if (next.after_turn)
        next.after_turn();
    }
  return {};
}

bool report(const std::vector<way>& ways, const std::vector<target>& targets,
            const bench_options& options) {
  bool passed = true;
  nlohmann::ordered_json told{{"clients", options.clients.front()}, {"nodes", options.nodes}};
  for (const auto& x : ways) {
    const auto each = spread_of(x.reached);
    told["per_second"][x.name] = std::llround(each.median);
    if (!x.cpu_us.empty())
      told["cpu_us_each"][x.name] = spread_of(x.cpu_us).median;
    if (options.json)
      continue;
    std::printf("%-26s %9.0f a second (%.0f to %.0f)", x.name.c_str(), each.median,
                each.quartile_low, each.quartile_high);
    if (!x.cpu_us.empty())
      std::printf(", %.1f us of CPU time each", spread_of(x.cpu_us).median);
    std::printf("\n");
  }
  for (const auto& [of, to, wanted] : targets) {
    const auto ratio = spread_of(paired_ratios(ways[of].reached, ways[to].reached));
    const auto found = judge(ratio, wanted);
    passed = passed && found.is_met;
    told["ratios"].push_back({{"of", ways[of].name},
                              {"to", ways[to].name},
                              {"ratio", ratio.median},
                              {"wanted", wanted},
                              {"passed", found.is_met}});
    if (!options.json)
      std::printf("%s: %.2f x %s (%.2f to %.2f): %s %.2f\n", ways[of].name.c_str(), ratio.median,
                  ways[to].name.c_str(), ratio.low, ratio.high, std::string{text_of(found)}.c_str(),
                  wanted);
  }
  if (options.json)
    std::cout << told.dump() << std::endl;
  return passed;
}

} // namespace caucus::bench
