#include "base/boxed.hpp"

#include <doctest/doctest.h>

using namespace caucus;

TEST_CASE("a copy of a boxed value is a value of its own") {
  boxed<int> original{1};
  const auto constructed = original;
  boxed<int> assigned;
  CHECK_FALSE(assigned.has_value());
  assigned = original;
  *original = 2;
  CHECK(*constructed == 1);
  CHECK(*assigned == 1);
  original.reset();
  assigned = original;
  CHECK_FALSE(assigned.has_value());
}
