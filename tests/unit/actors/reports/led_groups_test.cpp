#include "actors/reports/led_groups.hpp"

#include <doctest/doctest.h>

using namespace caucus;
using standing = led_groups::standing;

namespace {

std::vector<group_id> groups(std::initializer_list<uint64_t> ids) {
  std::vector<group_id> out;
  for (auto id : ids)
    out.emplace_back(id);
  return out;
}

} // namespace

TEST_CASE("groups that somebody waits for are given away first, sleepers once all have told") {
  led_groups led;
  CHECK_FALSE(led.has_begun());
  led.begin(5);
  led.tell(group_id{1}, standing::asleep);
  led.tell(group_id{2}, standing::awake);
  led.tell(group_id{3}, standing::free);
  led.tell(group_id{4}, standing::busy);
  CHECK(led.give_turns(9) == groups({4}));
  CHECK(led.give_turns(9).empty());
  led.tell(group_id{5}, standing::busy);
  CHECK(led.give_turns(9) == groups({5, 2, 1}));
  CHECK(led.has_turn(group_id{1}));
  CHECK(led.size() == 4);
}

TEST_CASE("so many leave at a time, and it is done when only those are left that nobody takes") {
  led_groups led;
  led.begin(3);
  for (uint64_t id = 1; id <= 3; ++id)
    led.tell(group_id{id}, standing::awake);
  CHECK(led.give_turns(2) == groups({1, 2}));
  CHECK_FALSE(led.has_turn(group_id{3}));
  led.tell(group_id{2}, standing::busy); // Before it has heard that it is its turn.
  CHECK(led.give_turns(2).empty());
  led.tell(group_id{1}, standing::leaving);
  led.tell(group_id{1}, standing::free);
  CHECK(led.give_turns(2) == groups({3}));
  led.tell(group_id{3}, standing::free);
  CHECK_FALSE(led.is_done());
  led.tell(group_id{2}, standing::alone);
  CHECK(led.is_done());
  CHECK(led.size() == 1);
}
