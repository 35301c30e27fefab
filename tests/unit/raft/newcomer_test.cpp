// Voters that have forgotten what they promised: with a new disk, or with one that lost its end.

#include "membership/configuration_codec.hpp"
#include "tests/support/changing_cluster.hpp"

using namespace caucus;
using namespace caucus::test;

namespace {

constexpr raft::request_vote empty_log{.term = term_t{1}, .last = {}, .is_pre_vote = true};

raft::request_vote ask(uint64_t term, raft::entry_id last) {
  return {.term = term_t{term}, .last = last};
}

bool votes(const raft::ready& out) {
  const auto replies = sent<raft::vote_reply>(out);
  return !replies.empty() && replies.back().second.granted;
}

/// Node 3 of three, with a new disk.
lone_core newcomer(std::vector<uint64_t> voters = {1, 2, 3}) {
  raft::core_options how;
  how.directory = directory_id{33};
  return lone_core{{.self = 3, .voters = std::move(voters), .is_newcomer = true, .options = how}};
}

raft::reached everybody() { return {node_set({1, 2})}; }

raft::command notice_of(uint64_t node, uint64_t directory) {
  return {.kind = raft::entry_kind::internal,
          .payload = encode(raft::newcomer_notice{node_id{node}, directory_id{directory}})};
}

raft::entry_ptr make_notice(uint64_t index, uint64_t term, uint64_t node, uint64_t directory) {
  return std::make_shared<const raft::entry>(
    raft::entry{.id = at(index, term), .body = notice_of(node, directory)});
}

raft::entry_ptr make_members(uint64_t index, uint64_t term, const std::vector<uint64_t>& voters,
                             const std::vector<uint64_t>& staging) {
  membership::configuration x;
  x.voters = node_set(voters);
  x.learners = x.staging = node_set(staging);
  return std::make_shared<const raft::entry>(
    raft::entry{.id = at(index, term),
                .body = {.kind = raft::entry_kind::configuration,
                         .payload = shared_bytes::copy_of(membership::encode_payload(x))}});
}

/// The leader of the term hears of the newcomer and accepts its notice. @returns that.
raft::newcomer_notice take_in(lone_core& x, uint64_t leader, uint64_t term) {
  auto asked = sent<raft::forward_proposal>(x.tick(5)); // Now, if it follows already.
  const auto more =
    sent<raft::forward_proposal>(x.receive(leader, raft::heartbeat{term_t{term}, {}, {}}));
  asked.insert(asked.end(), more.begin(), more.end());
  x.sync();
  REQUIRE(asked.size() == 1);
  CHECK(asked.front().first == leader);
  x.receive(leader, raft::forward_reply{.request = asked.front().second.request,
                                        .accepted = at(9, term),
                                        .leader = node_id{leader}});
  return raft::find_notice(asked.front().second.body).value();
}

/// Of three with some entries.
lone_core healing_leader() {
  lone_core x{{}};
  x.lead();
  for (uint64_t i = 1; i <= 5; ++i) {
    x.sync();
    for (auto id : {uint64_t{2}, uint64_t{3}})
      x.receive(id, raft::append_reply{
                      .term = x.status().term, .accepted = true, .match = x.status().last});
    if (i < 5)
      x.propose(i, "x");
  }
  REQUIRE(x.status().commit == x.status().last);
  return x;
}

raft::ready give_notice(lone_core& x, uint64_t from) {
  return x.receive(from, raft::forward_proposal{{}, notice_of(from, 33)});
}

} // namespace

TEST_SUITE("raft/core: newcomers") {
  TEST_CASE("S-68 a new disk gives no vote while others have entries") {
    auto x = newcomer();
    x.step(everybody());
    CHECK_FALSE(votes(x.receive(1, ask(5, at(7, 4)))));
    CHECK_FALSE(votes(x.receive(2, ask(6, {})))); // 1 has entries.
    x.tick(200);
    CHECK(x.status().role == raft::role::follower);
    CHECK(x.status().is_newcomer);
  }

  TEST_CASE("O-08 newcomers elect a leader once all have shown that they have nothing") {
    auto x = newcomer();
    x.step(everybody());
    x.receive(1, empty_log);
    CHECK_FALSE(votes(x.receive(1, ask(1, {}))));
    x.receive(2, empty_log);
    x.receive(1, ask(1, {}));
    CHECK(votes(x.sync()));
    // Its leader's first entry makes it a voter like any other.
    x.receive(1, append(1, {}, {make_entry(1, 1)}));
    CHECK_FALSE(x.status().is_newcomer);
  }

  TEST_CASE("O-08 a voter that can't be reached for three election timeouts is not waited for") {
    auto x = newcomer();
    x.receive(1, empty_log);
    const auto pass = [&](uint32_t ticks, const raft::reached& who) {
      for (; ticks > 0; --ticks)
        x.step(who);
    };
    pass(29, {node_set({1})});
    pass(1, everybody()); // It is there for a moment.
    pass(29, {node_set({1})});
    CHECK_FALSE(votes(x.receive(1, ask(1, {}))));
    pass(1, {node_set({1})});
    x.receive(1, ask(2, {}));
    CHECK(votes(x.sync()));
    // It is back, with entries: that was no new group.
    CHECK_FALSE(votes(x.receive(2, ask(9, at(7, 4)))));
    x.receive(1, ask(10, {}));
    CHECK_FALSE(votes(x.sync()));
    CHECK(x.status().is_newcomer);
  }

  TEST_CASE("O-08 a newcomer's vote in a term that another was in may be given away") {
    auto x = newcomer();
    x.step(everybody());
    x.receive(1, empty_log);
    x.receive(2, raft::request_vote{.term = term_t{6}, .last = {}, .is_pre_vote = true});
    x.receive(1, ask(5, {})); // The lost disk may have voted for 2.
    CHECK_FALSE(votes(x.sync()));
    x.receive(1, ask(6, {}));
    CHECK(votes(x.sync()));
  }

  TEST_CASE("who shows an empty log is shown ours at once, and only once") {
    auto x = newcomer();
    const auto asked = [](const raft::ready& out) { return sent<raft::request_vote>(out).size(); };
    CHECK(asked(x.receive(1, empty_log)) == 1);
    CHECK(asked(x.receive(1, empty_log)) == 0);
  }

  TEST_CASE("S-68 it votes again once its notice, behind its demotion, is committed") {
    auto x = newcomer();
    CHECK(take_in(x, 1, 4) == raft::newcomer_notice{node_id{3}, directory_id{33}, {}});
    x.receive(1, append(4, {}, {make_entry(1, 1), make_notice(2, 4, 3, 33)}, 2));
    x.sync();
    CHECK(x.status().is_newcomer); // A voter still when the notice came.
    x.receive(1,
              append(4, at(2, 4), {make_members(3, 4, {1, 2}, {3}), make_notice(4, 4, 3, 32)}, 4));
    x.sync();
    CHECK(x.status().is_newcomer); // Of an earlier disk.
    x.receive(1, append(4, at(4, 4), {make_notice(5, 4, 3, 33)}, 4));
    x.sync();
    CHECK(x.status().is_newcomer); // Not committed.
    CHECK(x.status().voted_for == raft::forgotten_vote);
    x.receive(1, raft::heartbeat{term_t{4}, index_t{5}, {}});
    CHECK_FALSE(x.status().is_newcomer);
    CHECK(x.status().voted_for == node_id{1}); // As good as: for nobody else in this term.
  }

  TEST_CASE("S-68 it doesn't answer a leader that hasn't accepted its notice") {
    // By its word, one that a majority had left with the help of the lost disk could go on.
    auto x = newcomer();
    x.receive(1, append(4, {}, {make_entry(1, 1)}));
    x.sync();
    CHECK(x.status().last == index_t{});
    CHECK(x.receive(1, raft::heartbeat{term_t{4}, {}, {}}).heartbeat_replies.empty());
    take_in(x, 1, 4);
    x.receive(1, append(4, {}, {make_entry(1, 1)}));
    CHECK(sent<raft::append_reply>(x.sync()).size() == 1);
    CHECK(x.receive(1, raft::heartbeat{term_t{4}, {}, {}}).heartbeat_replies.size() == 1);
    // The next one has to accept it, too.
    x.receive(2, raft::heartbeat{term_t{5}, {}, {}});
    x.sync();
    CHECK(x.receive(2, raft::heartbeat{term_t{5}, {}, {}}).heartbeat_replies.empty());
  }

  TEST_CASE("S-68 a notice that another leader's entries replace clears nobody") {
    auto x = newcomer();
    take_in(x, 1, 4);
    x.receive(1, append(4, {}, {make_members(1, 4, {1, 2}, {3}), make_notice(2, 4, 3, 33)}, 1));
    take_in(x, 2, 5);
    x.receive(2, append(5, at(1, 4), {make_entry(2, 5)}, 2));
    x.sync();
    CHECK(x.status().commit == index_t{2});
    CHECK(x.status().is_newcomer);
  }

  TEST_CASE("S-68 a restart doesn't make it forget that it has forgotten") {
    lone_core x{
      {.self = 3, .term = 4, .voted_for = raft::forgotten_vote.value(), .log = make_log({1, 4})}};
    CHECK(x.status().is_newcomer);
    CHECK_FALSE(votes(x.receive(1, ask(9, at(8, 8)))));
    CHECK(x.status().voted_for == raft::forgotten_vote); // In the new term as well.
  }

  TEST_CASE("a node that never had another directory has forgotten nothing") {
    auto x = newcomer();
    take_in(x, 1, 4);
    x.receive(1, append(4, {}, {make_entry(1, 1)}));
    REQUIRE(x.status().voted_for == raft::forgotten_vote);
    x.step(raft::original{});
    CHECK_FALSE(x.status().is_newcomer);
    x.receive(2, ask(5, at(1, 1)));
    x.tick(20);
    x.receive(2, ask(6, at(1, 1)));
    CHECK(votes(x.sync()));
  }

  TEST_CASE("a lone voter has nobody to ask") { CHECK_FALSE(newcomer({3}).status().is_newcomer); }

  TEST_CASE("S-68 a leader goes on without a voter that gives notice, and forgets what it had") {
    auto x = healing_leader();
    const auto last = x.status().last.value();
    give_notice(x, 3);
    CHECK(x.status().members->voters == node_set({1, 2}));
    CHECK(x.status().members->staging == node_set({3}));
    CHECK(x.status().configuration_id == index_t{last + 1});
    CHECK(x.status().last == index_t{last + 2}); // The notice comes behind it.
    CHECK(peer(x, 3).match == index_t{});
  }

  TEST_CASE("of two notices the second waits until the first change is committed") {
    auto x = healing_leader();
    give_notice(x, 3);
    const auto last = x.status().last;
    CHECK(sent<raft::forward_reply>(give_notice(x, 2)).front().second.refused
          == errc::change_in_flight);
    CHECK(x.status().last == last);
  }

  TEST_CASE("S-68 a voter that again and again lacks what it had acknowledged is demoted") {
    auto x = healing_leader();
    x.step(raft::peer_unreachable{node_id{3}});
    const auto had = peer(x, 3).match;
    const auto deny = [&] {
      x.propose(77, "more");
      x.receive(3, raft::heartbeat_reply{x.status().term, {}});
      x.receive(3, raft::append_reply{
                     .term = x.status().term, .prev = had, .hint = at(had.value() - 1, 1)});
      x.tick();
      x.receive(2, raft::heartbeat_reply{x.status().term, {}});
    };
    deny();
    deny();
    CHECK(x.status().members->voters == node_set({1, 2, 3}));
    deny();
    CHECK(x.status().members->voters == node_set({1, 2}));
    CHECK(x.status().members->staging == node_set({3}));
    CHECK(peer(x, 3).match == index_t{});
  }

  TEST_CASE("S-68 a voter whose disk was wiped votes again, without any help") {
    auto x = group_of({1, 2, 3});
    for (int i = 0; i < 20; ++i)
      x.propose(1);
    x.settle();
    x.wipe(3);
    x.propose(1);
    x.restart(3);
    pass_time(x, 60);
    check_members(x, 1, {1, 2, 3});
    CHECK_FALSE(x.status(3).is_newcomer);
    CHECK(x.status(3).last == x.status(1).last);
    x.crash(1);
    CHECK(x.tick_until_leader(60)); // By its vote.
  }

  TEST_CASE("E-17 a voter that lost the end of its log gets it again") {
    auto x = group_of({1, 2, 3});
    for (int i = 0; i < 20; ++i)
      x.propose(1);
    x.settle();
    x.lose_tail(3, 3);
    x.restart(3);
    x.propose(1);
    pass_time(x, 60);
    check_members(x, 1, {1, 2, 3});
    CHECK(x.status(3).last == x.status(1).last);
  }
}
