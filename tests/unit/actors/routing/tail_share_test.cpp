#include "actors/routing/tail_share.hpp"

#include <doctest/doctest.h>

using namespace caucus;

TEST_CASE("entries in memory are bounded for a node, however many groups it has") {
  constexpr uint64_t mib = uint64_t{1} << 20;
  CHECK(tail_bytes_max_of(1) == 512 * mib); // Its own limit counts.
  for (const size_t groups : {1U, 100U, 1000U, 4000U})
    CHECK(groups * tail_bytes_max_of(groups) <= 512 * mib); // After a start.
  CHECK(10'000 * tail_bytes_max_of(10'000) <= 1280 * mib);
  uint64_t one_by_one = 0;
  for (size_t groups = 1; groups <= 10'000; ++groups)
    one_by_one += std::min(tail_bytes_max_of(groups), 16 * mib);
  CHECK(one_by_one < 4096 * mib);
}

TEST_CASE("few groups keep entries that nobody waits for, and many keep none") {
  CHECK(tail_bytes_kept_of(0) == 256 << 10);
  CHECK(tail_bytes_kept_of(8) == 256 << 10);
  CHECK(tail_bytes_kept_of(128) == 16 << 10);
  CHECK(tail_bytes_kept_of(129) == 0);
}
