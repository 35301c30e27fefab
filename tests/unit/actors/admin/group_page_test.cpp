// The page of one replica, and what it takes from the leader's.

#include "actors/admin/replicas/group_page.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

/// Of a group of three voters, of which the replica knows this progress.
group_page page_with_progress(uint64_t match) {
  group_page page;
  for (const uint64_t id : {1U, 2U, 3U})
    page.members.members.push_back(
      {.node = id, .role = "voter", .match = match * id, .is_active = match != 0});
  return page;
}

} // namespace

TEST_CASE("a group's page has the state machine's JSON as it is, and other text as a string") {
  group_page page;
  page.status.machine = R"({"count":18446744073709551615})";
  CHECK(page.to_json().contains(R"("machine":{"count":18446744073709551615})"));
  page.status.machine = "no JSON \"at\" all\xff";
  CHECK(page.to_json().contains("\"machine\":\"no JSON \\\"at\\\" all\xef\xbf\xbd\""));
}

TEST_CASE("only the leader's page says how far each member is") {
  auto own = page_with_progress(0);
  for (const auto* malformed :
       {"<html>", "{}", R"({"members":7})", R"({"members":[{"node":3,"match":"far"}]})"})
    own.copy_progress_from(malformed);
  CHECK(own.to_json() == page_with_progress(0).to_json());
  own.copy_progress_from(page_with_progress(7).to_json());
  CHECK(own.to_json() == page_with_progress(7).to_json());
}

} // namespace caucus::testing
