// How long a lease lasts while leaders come and go, by version 2 of the store's rules.

#include "apps/kv/store/lease_table.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

namespace kv {

namespace {

constexpr int64_t election_ms = 1000;

/// One lease of 10 s, and a leader that runs the timer.
struct led_lease {
  lease_table table;
  moment now{.ms = 1'000'000, .term = 1};
  int64_t due_ms = 0;
  int64_t led_ms = 0; ///< Since the grant.

  led_lease() {
    table.advance(now);
    table.start_clock(election_ms);
    table.grant(1, 10);
    due_ms = *table.next_check_ms();
  }

  /// @returns false once the lease has ended.
  bool lead(int64_t time_ms) {
    for (; time_ms > 0; --time_ms, ++now.ms, ++led_ms) {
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
    led_lease x;
    int64_t elections = 0;
    for (; x.lead(static_cast<int64_t>(1 + random.below(term_ms_max))); ++elections) {
      x.elect_after(static_cast<int64_t>(random.below(random.chance(50) ? 20 : 30'000)));
      REQUIRE(x.led_ms < 60'000);
    }
    CHECK(x.led_ms >= 10'000);
    CHECK(x.led_ms <= 10'000 + 2 * election_ms * elections);
  }
}

TEST_CASE("after an election the holder has an election timeout to renew its lease") {
  led_lease x;
  REQUIRE(x.lead(9999));
  x.elect_after(5000);
  REQUIRE(x.lead(election_ms));
  x.table.advance(x.now);
  x.table.renew(1);
  CHECK(x.lead(10'000));
  CHECK_FALSE(x.lead(1));
}

TEST_CASE("a majority that is frozen within one term takes no time from a lease") {
  led_lease x;
  REQUIRE(x.lead(2000));
  x.now.ms += 60'000;
  CHECK(x.lead(8000));
  CHECK_FALSE(x.lead(election_ms));
}

} // namespace kv
