// A disk that was set back can vote twice in one term. Then only their stamps tell entries apart.

#include "raft/history_conflict.hpp"
#include "tests/support/lone_core.hpp"

namespace caucus::test {

namespace {

raft::entry_ptr stamped_entry(uint64_t index, int64_t wall_ns) {
  return std::make_shared<const raft::entry>(raft::entry{.id = at(index, 2), .wall_ns = wall_ns});
}

/// Node 1 has three committed entries of term 2, with the stamps 10, 20 and 30.
lone_core follower_with_history() {
  return lone_core{{.term = 2,
                    .commit = 3,
                    .log = {stamped_entry(1, 10), stamped_entry(2, 20), stamped_entry(3, 30)}}};
}

raft::append_entries append_behind(uint64_t index, int64_t prev_wall_ns) {
  auto x = append(3, at(index, 2), {}, 3);
  x.prev_wall_ns = prev_wall_ns;
  return x;
}

} // namespace

TEST_CASE("a follower goes on with a leader whose entries have its stamps, or who tells none") {
  for (const int64_t told : {30, 0}) {
    auto x = follower_with_history();
    x.receive(2, append_behind(3, told));
    CHECK(x.status().leader == node_id{2});
  }
}

TEST_CASE("a follower stops if a committed entry has another stamp on the leader") {
  auto x = follower_with_history();
  CHECK_THROWS_AS(x.feed(raft::received{node_id{2}, append_behind(3, 31)}), raft::history_conflict);
  auto y = follower_with_history();
  auto resent = append_behind(1, 10);
  resent.entries = {stamped_entry(2, 21)};
  CHECK_THROWS_AS(y.feed(raft::received{node_id{2}, resent}), raft::history_conflict);
}

TEST_CASE("a follower doesn't fall asleep with a leader of another history") {
  lone_core x{
    {.term = 2, .commit = 1, .log = {stamped_entry(1, 10)}, .options = {.quiesce_ticks = 2}}};
  const raft::quiesce word{.term = term_t{2}, .last = at(1, 2), .last_wall_ns = 11};
  CHECK_THROWS_AS(x.feed(raft::received{node_id{2}, word}), raft::history_conflict);
}

TEST_CASE("a leader tells the stamp of the entry before those that it sends") {
  lone_core x{{.term = 2, .commit = 1, .log = {stamped_entry(1, 10)}}};
  const auto appends = appends_to(2, x.lead());
  REQUIRE_FALSE(appends.empty());
  CHECK(appends.front().prev_wall_ns == 10);
}

TEST_CASE("a leader knows who is silent, and who lacks what it should have") {
  lone_core x{{.term = 1}};
  x.lead();
  CHECK(x.core().standing({}).behind == std::vector{node_id{2}, node_id{3}});
  x.sync();
  x.receive(2, raft::append_reply{.term = x.status().term, .accepted = true, .match = index_t{1}});
  x.step(raft::peer_unreachable{node_id{3}});
  CHECK(x.core().standing({}).behind.empty());
  CHECK(x.core().standing({}).silent == std::vector{node_id{3}});
  x.propose(1, "more");
  CHECK(x.core().standing(index_t{2}).behind == std::vector{node_id{2}});
}

} // namespace caucus::test
