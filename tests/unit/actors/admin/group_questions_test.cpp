#include "actors/admin/status/group_questions.hpp"

#include <doctest/doctest.h>

#include <new>

namespace caucus::testing {

TEST_CASE("a caller who runs out of memory harms neither the thread that answers nor the end") {
  group_questions questions;
  int calls = 0;
  const auto fail = [&](const std::vector<replica_answer>&) {
    ++calls;
    throw std::bad_alloc{};
  };
  for (int i = 0; i < 2; ++i)
    CHECK_NOTHROW(questions.ask({}, group_questions::about::all, std::chrono::seconds{1}, fail));
  questions.close(); // Waits for all that are being called.
  CHECK(calls == 2);
}

} // namespace caucus::testing
