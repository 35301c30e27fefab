#pragma once

#include "apps/bench/bench_options.hpp"
#include "apps/bench/harness/answer_count.hpp"
#include "caucus/messages.hpp"
#include "caucus/replicated.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include <functional>

namespace caucus::bench {

/// Gets the reason why a request has failed, or an empty text.
using answer_handler = std::function<void(const std::string&)>;
using question = std::function<void(caf::event_based_actor*, answer_handler)>;

inline auto on_error(caf::event_based_actor* self, const answer_handler& then) {
  return [self, then](const caf::error& why) { then(render(self->system(), why)); };
}

/// Sends the same message each time, to the actor that `choose` returns.
template <class Result, class Choose, class... Ts>
question asks_chosen(Choose choose, Ts... xs) {
  return [=](caf::event_based_actor* self, const answer_handler& then) {
    self->request(choose(), caf::infinite, xs...)
      .then([then](const Result&) { then({}); }, on_error(self, then));
  };
}

template <class Result, class Handle, class... Ts>
question asks(const Handle& whom, Ts... xs) {
  return asks_chosen<Result>([whom]() -> const Handle& { return whom; }, xs...);
}

/// Sends a command as bytes; only a committed one counts as answered.
question commits(const group_actor& group, const shared_bytes& payload);

/// Asks the first of `all`, then the next, and so on, whoever the client is.
question in_turn(std::vector<question> all);

/// Lets `clients` actors ask, each with one question outstanding, as long as `goes_on` says so.
/// That is called on any thread, once for each question. `meanwhile` runs on this thread, and sees
/// the count grow. @returns how many were answered.
uint64_t ask_while(caf::actor_system& system, uint64_t clients, const question& ask,
                   const std::function<bool()>& goes_on,
                   const std::function<void(const answer_count&)>& meanwhile = {});

/// One of the ways to ask that are compared.
struct way {
  std::string name;
  question ask{};
  caf::actor_system* from = nullptr; ///< Whose actors ask.
  /// Instead of those two, for a way without actors: its rate over so long a time.
  std::function<double(std::chrono::nanoseconds)> run{};
  uint64_t client_factor = 1;         ///< So many times the usual number of clients ask.
  std::function<void()> after_turn{}; ///< Waits until the nodes are quiet again.
  std::vector<double> reached{};      ///< Answers a second, by round.
  std::vector<double> cpu_us{}; ///< Of this process for each answer, by round. Empty with `run`.
};

/// One of the ways beside another, by their places, and what is wanted.
struct target {
  size_t of, to;
  double wanted;
};

/// Measures all ways in turns, for `options.seconds` together, and prints the results. False if a
/// target is missed.
bool compare(std::vector<way> ways, const std::vector<target>& targets,
             const bench_options& options);

} // namespace caucus::bench
