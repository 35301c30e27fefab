#pragma once

#include <doctest/doctest.h>

#include <chrono>
#include <cstdlib>

namespace caucus::testing {

/// How long `work` takes.
template <class Work>
std::chrono::nanoseconds duration_of(Work&& work) {
  const auto begin = std::chrono::steady_clock::now();
  work();
  return std::chrono::steady_clock::now() - begin;
}

/// Compares a duration with its limit, only in slow tests that run alone (`caucus_judge_speed`).
inline void check_speed(std::chrono::nanoseconds measured, std::chrono::nanoseconds limit) {
  if (std::getenv("CAUCUS_TEST_SPEED") != nullptr)
    CHECK(measured.count() < limit.count());
}

} // namespace caucus::testing
