// Tests how long a lease lasts across leader changes, under version 2 of the store's rules.

#include "apps/kv/store/lease_table.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

namespace kv {

namespace {

constexpr int64_t election_ms = 1000;

/// One lease of 10 s, and a simulated leader that runs the expiry timer.
struct lease_fixture {
  lease_table table;
  command_time now{.ms = 1'000'000, .term = 1};
  int64_t due_ms = 0;
  int64_t ms_with_leader = 0; ///< Counted since the grant.

  lease_fixture() {
    table.advance(now);
    table.start_clock(election_ms);
    table.grant(1, 10);
    due_ms = *table.next_check_ms();
  }

  /// @returns false once the lease has expired.
  bool run_with_leader(int64_t time_ms) {
    for (; time_ms > 0; --time_ms, ++now.ms, ++ms_with_leader) {
      if (now.ms < due_ms)
        continue;
      table.advance(now);
      if (table.next_expired())
        return false;
      due_ms = *table.next_check_ms();
    }
    return true;
  }
  void elect_after(int64_t time_ms) {
    now.ms += time_ms;
    ++now.term;
  }
};

} // namespace

TEST_CASE("a lease's time stands still without a leader, and elections add little") {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    caucus::rng random{seed};
    const auto term_ms_max = uint64_t{200} << random.below(7);
    lease_fixture fixture;
    int64_t elections = 0;
    for (; fixture.run_with_leader(static_cast<int64_t>(1 + random.below(term_ms_max)));
         ++elections) {
      fixture.elect_after(static_cast<int64_t>(random.below(random.chance(50) ? 20 : 30'000)));
      REQUIRE(fixture.ms_with_leader < 60'000);
    }
    CHECK(fixture.ms_with_leader >= 10'000);
    CHECK(fixture.ms_with_leader <= 10'000 + 2 * election_ms * elections);
  }
}

TEST_CASE("after an election the holder has an election timeout to renew its lease") {
  lease_fixture fixture;
  REQUIRE(fixture.run_with_leader(9999));
  fixture.elect_after(5000);
  REQUIRE(fixture.run_with_leader(election_ms));
  fixture.table.advance(fixture.now);
  fixture.table.renew(1);
  CHECK(fixture.run_with_leader(10'000));
  CHECK_FALSE(fixture.run_with_leader(1));
}

TEST_CASE("a majority that is frozen within one term takes no time from a lease") {
  lease_fixture fixture;
  REQUIRE(fixture.run_with_leader(2000));
  fixture.now.ms += 60'000;
  CHECK(fixture.run_with_leader(8000));
  CHECK_FALSE(fixture.run_with_leader(election_ms));
}

} // namespace kv
