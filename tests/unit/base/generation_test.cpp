#include "base/generation.hpp"

#include <doctest/doctest.h>

TEST_SUITE("base/generation") {
  TEST_CASE("is_catalog and its released name accept only a mark without a revision") {
    const auto mark = caucus::make_directory_mark(1);
    for (const auto accepts : {&caucus::is_catalog, &caucus::is_directory}) {
      CHECK(accepts(mark));
      CHECK_FALSE(accepts(mark + 1));
      CHECK_FALSE(accepts(0));
      CHECK_FALSE(accepts(1));
    }
  }
}
