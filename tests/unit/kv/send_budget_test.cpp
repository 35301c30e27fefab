#include "apps/kv/send_budget.hpp"

#include <doctest/doctest.h>

TEST_CASE("only clients that have stalled are disconnected, and only when room is needed") {
  using namespace std::chrono_literals;
  const auto budget = std::make_shared<kv::send_budget>(100);
  const kv::send_budget::clock::time_point start{};
  std::string disconnected;
  auto stalled = budget->open([&] { disconnected += 's'; });
  const auto recent = budget->open([&] { disconnected += 'r'; });
  const auto next = budget->open([&] { disconnected += 'n'; });
  stalled->set_unsent(50, start);
  recent->set_unsent(30, start + 9s);
  CHECK(next->reserve(20, start + 10s));
  CHECK(disconnected.empty());
  CHECK_FALSE(next->reserve(21, start + 10s));
  CHECK_FALSE(next->reserve(21, start + 10s));
  CHECK(disconnected == "s");
  stalled.reset();
  CHECK(next->reserve(70, start + 10s));
}
