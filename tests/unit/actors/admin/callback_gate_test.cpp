#include "actors/admin/http/callback_gate.hpp"

#include <doctest/doctest.h>

#include <new>

namespace caucus::testing {

TEST_CASE("a caller who runs out of memory harms neither the thread that answers nor the end") {
  callback_gate gate;
  int calls = 0;
  const auto fail = [&] {
    ++calls;
    throw std::bad_alloc{};
  };
  for (int i = 0; i < 2; ++i)
    CHECK_NOTHROW(gate.run(fail));
  gate.close(); // Waits for all that are being called.
  CHECK(calls == 2);
}

} // namespace caucus::testing
