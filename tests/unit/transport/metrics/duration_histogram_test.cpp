#include "transport/metrics/duration_histogram.hpp"

#include <doctest/doctest.h>

#include <limits>

using namespace caucus;

TEST_CASE(
  "a duration counts in the first bucket that is long enough, and the longest in the last") {
  duration_histogram x;
  const auto& bounds = duration_histogram::bounds;
  x.observe(std::chrono::nanoseconds{-5}); // A clock went back.
  x.observe(bounds[0]);
  x.observe(bounds[0] + std::chrono::nanoseconds{1}, 3);
  x.observe(std::chrono::hours{1});
  const auto now = x.read();
  CHECK(now.counts.front() == 2);
  CHECK(now.counts[1] == 3);
  CHECK(now.counts.back() == 1);
  CHECK(now.sum
        == std::chrono::hours{1} + bounds[0] + 3 * (bounds[0] + std::chrono::nanoseconds{1}));
}
