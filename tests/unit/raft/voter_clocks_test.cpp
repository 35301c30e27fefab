// Where a new leader takes the log's time from.

#include "tests/support/lone_core.hpp"

namespace caucus::test {

namespace {

constexpr int64_t one_hour_ns = 3'600'000'000'000;
constexpr int64_t true_time_ns = 1000 * one_hour_ns;

struct told_clock {
  uint64_t voter = 0;
  int64_t wall_ns = 0;
  int64_t log_time_ns = 0;
};

/// Node 1 has just started with this clock, and is elected by voters that tell theirs.
lone_core elected_with_clock(int64_t own_ns, const std::vector<told_clock>& voters) {
  lone_core x{{.term = 1}};
  x.now.wall_ns = own_ns;
  x.step(raft::campaign{});
  x.receive(2, raft::vote_reply{.term = term_t{2}, .is_pre_vote = true, .granted = true});
  x.sync();
  for (const auto& told : voters)
    x.receive(told.voter, raft::vote_reply{.term = term_t{2},
                                           .granted = true,
                                           .wall_ns = told.wall_ns,
                                           .log_time_ns = told.log_time_ns});
  return x;
}

int64_t log_time_of(lone_core& x) {
  REQUIRE(x.status().role == raft::role::leader);
  return x.core().time().counted(x.now);
}

} // namespace

TEST_CASE("a new leader with a wrong clock takes the time of a majority") {
  for (const int64_t error_ns : {48 * one_hour_ns, -48 * one_hour_ns}) {
    auto x = elected_with_clock(true_time_ns + error_ns, {{2, true_time_ns}, {3, true_time_ns}});
    CHECK(std::abs(log_time_of(x) - true_time_ns) <= raft::clock_tolerance_ns);
  }
}

TEST_CASE("a voter that has been running knows the log's time better than all wall clocks") {
  const auto ahead_ns = true_time_ns + 48 * one_hour_ns;
  auto x = elected_with_clock(ahead_ns, {{2, ahead_ns, true_time_ns}});
  CHECK(std::abs(log_time_of(x) - true_time_ns) <= raft::clock_tolerance_ns);
}

TEST_CASE("two clocks that disagree wait briefly for the third, and then the earlier one counts") {
  auto x = elected_with_clock(true_time_ns + 48 * one_hour_ns, {{2, true_time_ns}});
  CHECK(x.status().role == raft::role::candidate);
  x.tick(2);
  CHECK(std::abs(log_time_of(x) - true_time_ns) <= raft::clock_tolerance_ns);
}

TEST_CASE("a leader that can't tell which clock is right records the greatest possible lag") {
  auto x = elected_with_clock(true_time_ns - one_hour_ns, {{2, true_time_ns}});
  x.tick(2);
  CHECK(log_time_of(x) + x.core().time().lag_ns() >= true_time_ns);
}

TEST_CASE("a follower that needs a snapshot learns the lag from an append that it rejects") {
  lone_core x{{.term = 1}};
  const raft::append_entries append{
    .term = term_t{1}, .prev = at(50, 1), .time_lag_ns = one_hour_ns};
  const auto batch = x.receive(2, append).persist;
  REQUIRE((batch && batch->hard));
  CHECK(batch->hard->time_lag_ns == one_hour_ns);
}

TEST_CASE("clocks that agree don't delay an election") {
  auto x = elected_with_clock(true_time_ns, {{2, true_time_ns + 1000}});
  CHECK(std::abs(log_time_of(x) - true_time_ns) <= raft::clock_tolerance_ns);
}

} // namespace caucus::test
