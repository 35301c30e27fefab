#include "apps/bench/harness/asked_ways.hpp"

#include "apps/bench/harness/paired_rounds.hpp"
#include "apps/bench/harness/proc_usage.hpp"
#include "apps/bench/harness/seconds_since.hpp"

#include <caf/scoped_actor.hpp>

#include <array>
#include <atomic>
#include <cmath>
#include <nlohmann/json.hpp>
#include <print>
#include <thread>
#include <unistd.h>

namespace caucus::bench {

namespace {

/// What the clients of one `ask_while` share.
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

/// Answers a second, to so many actors that have one question outstanding each.
double measure(way& how, uint64_t clients, std::chrono::nanoseconds duration) {
  std::atomic<bool> is_over{false};
  double rate = 0;
  const auto count_answers = [&](const answer_count& answers) {
    std::this_thread::sleep_for(duration / 4); // To get going.
    const auto before = answers.successes();
    const auto begin = std::chrono::steady_clock::now();
    const std::array this_process{::getpid()};
    const auto cpu_us_before = read_usage(this_process).cpu_us;
    std::this_thread::sleep_for(duration);
    const auto answered = static_cast<double>(answers.successes() - before);
    how.cpu_us.push_back(static_cast<double>(read_usage(this_process).cpu_us - cpu_us_before)
                         / std::max(answered, 1.0));
    rate = answered / seconds_since(begin);
    is_over = true;
  };
  const auto goes_on = [&] { return !is_over; };
  ask_while(*how.from, clients, how.ask, goes_on, count_answers);
  return rate;
}

void measure_in_turns(std::vector<way>& ways, const bench_options& options) {
  const auto duration = std::chrono::nanoseconds{std::chrono::seconds{options.seconds}}
                        / (options.rounds * ways.size());
  for (uint64_t round = 0; round < options.rounds; ++round)
    for (size_t i = 0; i < ways.size(); ++i) {
      auto& next = ways[(i + round) % ways.size()];
      next.reached.push_back(run_step(next.name, [&] {
        return next.run ? next.run(duration)
                        : measure(next, options.clients.front() * next.client_factor, duration);
      }));
      if (next.after_turn)
        next.after_turn();
    }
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

uint64_t ask_while(caf::actor_system& system, uint64_t clients, const question& ask,
                   const std::function<bool()>& goes_on,
                   const std::function<void(const answer_count&)>& meanwhile) {
  asking_run run{ask, goes_on};
  std::vector<caf::actor> all;
  for (uint64_t i = 0; i < clients; ++i)
    all.push_back(system.spawn(ask_next, &run));
  if (meanwhile)
    meanwhile(run.answers);
  const caf::scoped_actor self{system};
  self->wait_for(all);
  run.answers.require_no_failure();
  return run.answers.successes();
}

bool compare(std::vector<way> ways, const std::vector<target>& targets,
             const bench_options& options) {
  measure_in_turns(ways, options);
  bool passed = true;
  nlohmann::ordered_json told{{"clients", options.clients.front()}, {"nodes", options.nodes}};
  for (const auto& x : ways) {
    const auto each = spread_of(x.reached);
    told["per_second"][x.name] = std::llround(each.median);
    if (!x.cpu_us.empty())
      told["cpu_us_each"][x.name] = spread_of(x.cpu_us).median;
    if (options.json)
      continue;
    std::print("{:26} {:9.0f} a second ({:.0f} to {:.0f})", x.name, each.median, each.quartile_low,
               each.quartile_high);
    if (!x.cpu_us.empty())
      std::print(", {:.1f} us of CPU time each", spread_of(x.cpu_us).median);
    std::print("\n");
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
      std::println("{}: {:.2f} x {} ({:.2f} to {:.2f}): {} {:.2f}", ways[of].name, ratio.median,
                   ways[to].name, ratio.low, ratio.high, text_of(found), wanted);
  }
  if (options.json)
    std::println("{}", told.dump());
  return passed;
}

} // namespace caucus::bench
