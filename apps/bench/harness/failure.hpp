#pragma once

#include "base/result.hpp"

#include <format>
#include <stdexcept>
#include <string_view>

// A measurement that lacks a step has no result. So every failure in a benchmark is a
// `std::runtime_error`, which `main` prints.

namespace caucus::bench {

template <class... Values>
[[noreturn]] void fail(std::format_string<Values...> text, Values&&... values) {
  throw std::runtime_error{std::format(text, std::forward<Values>(values)...)};
}

[[noreturn]] inline void fail(const error& reason) { throw std::runtime_error{reason.what}; }

/// Returns the value, or fails with the error.
template <class T>
T require(result<T> x) {
  if (!x)
    fail(x.reason());
  if constexpr (!std::is_void_v<T>)
    return *std::move(x);
}

/// Runs `step`, and puts its name in front of a failure.
template <class Step>
auto run_step(std::string_view name, const Step& step) {
  try {
    return step();
  } catch (const std::runtime_error& failure) {
    fail("{}: {}", name, failure.what());
  }
}

} // namespace caucus::bench
