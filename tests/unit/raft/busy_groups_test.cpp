// What a core offers a shell that has many of them.

#include "tests/support/lone_core.hpp"

using namespace caucus;
using namespace caucus::test;

namespace {

const raft::core_options omitting{.omits_needless_heartbeats = true};

raft::ready acknowledge_all(lone_core& x, uint64_t from) {
  return x.receive(
    from, raft::append_reply{.term = x.status().term, .accepted = true, .match = x.status().last});
}

/// A leader whose peers have acknowledged one entry, and were sent the next with that commit.
lone_core busy_leader(const raft::core_options& how) {
  lone_core x{{.options = how}};
  x.lead();
  x.sync();
  acknowledge_all(x, 2);
  acknowledge_all(x, 3);
  x.propose(1, "x");
  return x;
}

} // namespace

TEST_SUITE("raft/core: busy groups") {
  TEST_CASE("appends take the place of one round of heartbeats, and no more") {
    auto x = busy_leader(omitting);
    CHECK(x.tick().heartbeats.empty());
    CHECK(x.tick().heartbeats.size() == 2);
  }

  TEST_CASE("heartbeats are sent if the peers don't know the commit index") {
    auto x = busy_leader(omitting);
    x.sync();
    acknowledge_all(x, 2);
    CHECK(x.tick().heartbeats.size() == 2);
  }

  TEST_CASE("heartbeats are sent if one peer has acknowledged nothing") {
    auto x = busy_leader(omitting);
    x.tick();
    x.sync();
    acknowledge_all(x, 2);
    x.propose(2, "y");
    CHECK(x.tick().heartbeats.size() == 2);
  }

  TEST_CASE("no heartbeat is omitted without the option, with leases, or near the timeout") {
    auto leased = omitting;
    leased.lease = true;
    auto tight = omitting;
    tight.heartbeat_ticks = 3;
    for (const auto& how : {raft::core_options{}, leased, tight})
      CHECK(busy_leader(how).tick(how.heartbeat_ticks).heartbeats.size() == 2);
  }

  TEST_CASE("a follower omits only the reply to the first notice that its entries are committed") {
    for (const bool omits : {true, false}) {
      lone_core x{{.options = {.omits_needless_replies = omits}}};
      const auto entry = make_entry(1, 1);
      x.receive(2, append(1, {}, {entry}));
      REQUIRE(x.sync().messages.size() == 1);
      const auto noticed = x.receive(2, append(1, entry->id, {}, 1));
      CHECK(noticed.committed.size() == 1);
      CHECK(noticed.messages.empty() == omits);
      CHECK(x.receive(2, append(1, entry->id, {}, 1)).messages.size() == 1);
    }
  }

  TEST_CASE("a new leader's first append is answered, even if it only commits") {
    lone_core x{{.options = {.omits_needless_replies = true}}};
    const auto entry = make_entry(1, 1);
    x.receive(2, append(1, {}, {entry}));
    x.sync();
    x.receive(3, append(2, entry->id, {}, 1));
    CHECK(x.sync().messages.size() == 1);
  }

  TEST_CASE("the greatest lag is that of the slowest peer") {
    auto x = busy_leader({});
    acknowledge_all(x, 2);
    CHECK(x.core().greatest_lag() == std::pair{node_id{3}, uint64_t{1}});
    CHECK_FALSE(lone_core{{}}.core().greatest_lag().has_value());
  }

  TEST_CASE("releasing memory frees only the entries that nobody waits for") {
    lone_core x{{}};
    auto first = make_entry(1, 1, "committed");
    auto second = make_entry(2, 1, "uncommitted");
    x.receive(2, append(1, {}, {first, second}, 1));
    x.sync();
    REQUIRE(first.use_count() == 2);
    x.core().release_memory();
    CHECK(first.use_count() == 1);
    CHECK(x.receive(2, raft::heartbeat{term_t{1}, index_t{2}, {}}).committed
          == std::vector{second});
  }

  TEST_CASE("cores that share one ready get their own output, and return the same buffer") {
    boxed<raft::ready> spare;
    const auto* const buffer = &spare.emplace();
    for (const uint64_t leader : {2U, 3U}) {
      lone_core x{{}};
      x.core().borrow_ready(spare);
      x.feed(raft::received{node_id{leader}, append(1, {}, {make_entry(1, 1)})});
      x.core().complete_ready({});
      spare = x.core().return_ready();
      REQUIRE(&*spare == buffer);
      CHECK(spare->persist.has_value());
      REQUIRE(spare->soft_changes.size() == 1);
      CHECK(spare->soft_changes.front().leader == node_id{leader});
      CHECK_FALSE(x.has_ready());
      spare->clear();
      CHECK(spare->is_empty());
    }
  }
}
