#pragma once

#include "apps/bench/harness/failure.hpp"

#include <caf/scoped_actor.hpp>

#include <functional>
#include <iostream>
#include <mutex>
#include <sstream>

// What all kinds of node process share. The driver sends a line on standard input, and gets one on
// standard output (`cluster` is the other side).

namespace caucus::bench {

inline constexpr auto request_limit = std::chrono::minutes(5);

/// Any thread may call it: lines never mix.
inline void say(const std::string& line) {
  static std::mutex mutex;
  const std::lock_guard guard{mutex};
  std::cout << line << std::endl;
}

/// Returns the answer to a line, or an empty text if the answer comes later.
using line_handler = std::function<std::string(const std::string& verb, std::istream& arguments)>;

/// Says `ready`, and answers lines until the input ends. A failure's answer is `failed TEXT`.
inline void obey(const line_handler& handler) {
  say("ready");
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words{line};
    std::string verb;
    words >> verb;
    try {
      if (const auto answer = handler(verb, words); !answer.empty())
        say(answer);
    } catch (const std::runtime_error& failure) {
      say(std::format("failed {}", failure.what()));
    }
  }
}

/// Sends a request and waits for its answer. An error of CAF's is a failure.
template <class Answer, class Handle, class... Ts>
Answer await_answer(const caf::scoped_actor& self, const Handle& whom, Ts&&... xs) {
  result<Answer> answer = error{};
  self->request(whom, request_limit, std::forward<Ts>(xs)...)
    .receive([&](Answer& x) { answer = std::move(x); },
             [&](const caf::error& broken) { answer = error{.what = to_string(broken)}; });
  return require(std::move(answer));
}

} // namespace caucus::bench
