#include "actors/replicated/effects/effect_timers.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus {

TEST_CASE("C-03 a timer is looked at every second: nothing wakes it after a suspension") {
  effect_timers x;
  CHECK_FALSE(x.next_wake(0s));
  x.add(1, 3600s);
  CHECK(x.next_wake(0s) == 1s);
  CHECK_FALSE(x.next_wake(0s)); // It is under way.
  CHECK(x.take_due(1s, 1s).empty());
  CHECK(x.next_wake(1s) == 2s);
  CHECK(x.take_due(2s, 4000s) == std::vector<uint64_t>{1}); // The machine was suspended.
  CHECK_FALSE(x.next_wake(4000s));
}

TEST_CASE("the earliest timer wakes first, and what was taken back wakes nobody") {
  effect_timers x;
  x.add(1, 500ms);
  CHECK(x.next_wake(0s) == 500ms);
  x.add(2, 300ms);
  CHECK(x.next_wake(0s) == 300ms);
  x.cancel(2);
  CHECK(x.take_due(300ms, 300ms).empty());
  CHECK(x.take_due(500ms, 500ms) == std::vector<uint64_t>{1});
}

} // namespace caucus
