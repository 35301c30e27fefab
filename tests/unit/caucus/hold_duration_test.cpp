#include "apps/caucus/cluster/hold_duration.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus_tool {

TEST_CASE("in a fast cluster, a hold lasts 15 s plus 30 ms for each group") {
  hold_duration duration{1000};
  CHECK(duration.for_held_groups(0) == 45s);
  duration.record_request(5ms);
  CHECK(duration.for_held_groups(1000) == 45s);
}

TEST_CASE("in a slow cluster, holds outlast their renewal, and leave time for copying") {
  for (const size_t groups : {1U, 32U, 1000U}) {
    hold_duration duration{groups};
    duration.record_request(400ms);
    duration.record_request(1200ms);
    const auto renewal_time = 800ms * static_cast<int64_t>(groups);
    const auto pause = duration.pause_between_renewals(groups);
    CHECK(pause > renewal_time);
    CHECK(duration.for_held_groups(groups) >= 2 * (pause + renewal_time));
  }
}

TEST_CASE("one slow request at the start doesn't make the holds of many groups long") {
  hold_duration duration{1000};
  duration.record_request(5s);
  CHECK(duration.for_held_groups(1) == 45s);
  for (int group = 1; group < 1000; ++group)
    duration.record_request(1ms);
  CHECK(duration.for_held_groups(1000) == 45s);
}

} // namespace caucus_tool
