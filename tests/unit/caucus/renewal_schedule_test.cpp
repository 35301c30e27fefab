#include "apps/caucus/cluster/renewal_schedule.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace std::chrono_literals;

namespace caucus_tool {

namespace {

struct manual_clock {
  using time_point = std::chrono::steady_clock::time_point;

  static time_point& now() {
    static time_point value;
    return value;
  }
};

/// Works in ten steps of one second, with a first pause of four seconds. Returns the numbers of the
/// steps that a renewal preceded.
std::vector<int> steps_with_renewal(std::chrono::seconds renewal_duration,
                                    std::chrono::seconds later_pause = 4s) {
  std::vector<int> steps;
  renewal_schedule<manual_clock> schedule{4s};
  for (int step = 0; step < 10; ++step) {
    schedule.run_if_due([&] {
      steps.push_back(step);
      manual_clock::now() += renewal_duration;
      return later_pause;
    });
    manual_clock::now() += 1s;
  }
  return steps;
}

} // namespace

TEST_CASE("a slow renewal leaves as much time for other work as a fast one") {
  CHECK(steps_with_renewal(0s) == std::vector{4, 8});
  CHECK(steps_with_renewal(5s) == std::vector{4, 8});
}

TEST_CASE("a renewal sets the length of the next pause") {
  CHECK(steps_with_renewal(0s, 2s) == std::vector{4, 6, 8});
}

} // namespace caucus_tool
