#include "actors/admin/replicas/replica_inspector.hpp"

#include <doctest/doctest.h>

#include <new>

namespace caucus::testing {

TEST_CASE("a caller who runs out of memory harms neither the thread that answers nor the end") {
  replica_inspector inspector;
  int calls = 0;
  const auto fail = [&](const std::vector<replica_answer>&) {
    ++calls;
    throw std::bad_alloc{};
  };
  for (int i = 0; i < 2; ++i)
    CHECK_NOTHROW(
      inspector.query({}, replica_inspector::scope::all, std::chrono::seconds{1}, fail));
  inspector.close(); // Waits for all that are being called.
  CHECK(calls == 2);
}

} // namespace caucus::testing
