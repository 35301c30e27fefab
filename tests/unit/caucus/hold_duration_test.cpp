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

TEST_CASE("in a slow cluster, a hold outlasts a pause and the renewal of all holds") {
  for (const int groups : {1, 32, 1000}) {
    hold_duration duration{static_cast<size_t>(groups)};
    duration.record_request(400ms);
    duration.record_request(1200ms);
    CHECK(duration.for_held_groups(static_cast<size_t>(groups))
          > 2 * (duration.pause_between_renewals() + groups * 800ms));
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
