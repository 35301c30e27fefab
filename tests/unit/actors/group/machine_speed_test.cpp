#include "actors/group/machine_speed.hpp"

#include <doctest/doctest.h>

namespace caucus {

TEST_CASE("a machine counts as quick after many quick batches, and as slow after one slow batch") {
  using namespace std::chrono_literals;
  machine_speed x;
  x.note(20us, 10);
  CHECK(x.expect(1) > 500us);
  for (int i = 0; i < 30; ++i)
    x.note(20us, 10);
  CHECK(x.expect(3) == 6us);
  x.note(600us, 2);
  CHECK(x.expect(1) == 300us);
  x.note_late();
  CHECK(x.expect(1) == 1ms);
}

TEST_CASE("a machine with one slow command in a hundred never counts as quick") {
  using namespace std::chrono_literals;
  machine_speed x;
  for (int i = 0; i < 2000; ++i) {
    x.note(i % 100 == 0 ? 15ms : 2us, 1);
    REQUIRE(x.expect(1) == 1ms);
  }
}

} // namespace caucus
