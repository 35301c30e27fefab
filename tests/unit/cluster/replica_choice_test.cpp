#include "actors/cluster/rules/replica_choice.hpp"

#include <doctest/doctest.h>

namespace caucus::cluster {

TEST_CASE("a route returns to its own replica once that has reached the index of the last check") {
  replica_choice x;
  const auto returns = [&](int64_t now_ns, uint64_t answered, uint64_t own) {
    x.follow_leader(2);
    x.consider_return(answered, now_ns, 10, [own] { return own; });
    return x.current() == 0;
  };
  CHECK_FALSE(returns(0, 100, 100));
  CHECK_FALSE(returns(9, 150, 150));
  CHECK_FALSE(returns(10, 200, 99));
  x.postpone_return(50);
  CHECK_FALSE(returns(49, 300, 300));
  CHECK(returns(50, 400, 200));
}

} // namespace caucus::cluster
