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

template <class Result, class Handle, class... Ts>
question asks(const Handle& whom, Ts... xs) {
  return [=](caf::event_based_actor* self, const answer_handler& then) {
    self->request(whom, caf::infinite, xs...)
      .then([then](const Result&) { then({}); }, on_error(self, then));
  };
}

/// Sends a command as bytes; only a committed one counts as answered.
question commits(const group_actor& group, const shared_bytes& payload);

/// Asks the first of `all`, then the next, and so on, whoever the client is.
question in_turn(std::vector<question> all);

/// One of the ways to ask that are compared.
struct way {
  std::string name;
  question ask{};
  caf::actor_system* from = nullptr; ///< Whose actors ask.
  /// Instead of those two, for a way without actors: its rate over so long a time.
  std::function<result<double>(std::chrono::nanoseconds)> run{};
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

/// Lets `clients` actors ask, each with one question outstanding, all ways in turns for
/// `options.seconds` together.
result<void> measure_in_turns(std::vector<way>& ways, const bench_options& options);

/// False if a target is missed.
bool report(const std::vector<way>& ways, const std::vector<target>& targets,
            const bench_options& options);

} // namespace caucus::bench
