// Simulated clusters that get programs with mistakes, for named actors and for groups of their own.

#include "caucus/testing.hpp"
#include "tests/support/faulty_wallet.hpp"

#include <doctest/doctest.h>

namespace wallets {

using namespace std::chrono_literals;

namespace {

/// A named and an own wallet with 99 cents each, and a bystander of another kind.
struct wallet_cluster {
  explicit wallet_cluster(uint64_t count, uint64_t seed = 1)
    : nodes{{.nodes = count,
             .seed = seed,
             .adjust = [this](caucus::node_options& x) { x.accepted_changes = accepted; },
             .checks_determinism = false}},
      own{nodes.spawn_replicated("own", make_wallet())} {
    nodes.offer_actors("wallet", make_wallet(), {.shards = 1});
    nodes.offer_actors("other", make_wallet(), {.shards = 1});
    nodes.advance(10s);
    for (const auto& actor : both(1))
      REQUIRE(nodes.ask(actor, pay_atom_v, 100) == 99);
    nodes.advance(3s);
  }
  ~wallet_cluster() {
    if (std::getenv("CAUCUS_SHOW_LOG") != nullptr)
      MESSAGE(nodes.log());
  }
  wallet_cluster(const wallet_cluster&) = delete;
  wallet_cluster& operator=(const wallet_cluster&) = delete;

  template <build Build>
  void deploy() {
    nodes.offer_actors("wallet", make_wallet<Build>(), {.shards = 1});
    nodes.upgrade("own", make_wallet<Build>());
  }
  std::array<wallet_actor, 2> both(uint64_t node) {
    return {nodes.node(node).actor<wallet_actor>("wallet", "ann"),
            caf::actor_cast<wallet_actor>(own[node])};
  }
  void check_cents(uint64_t node, int32_t cents) {
    for (const auto& actor : both(node))
      CHECK(nodes.ask(actor, cents_atom_v) == cents);
  }
  void check_bystander(uint64_t node) {
    CHECK(nodes.ask(nodes.node(node).actor<wallet_actor>("other", "bob"), pay_atom_v, 2)
          == ++bystander_cents);
  }
  [[nodiscard]] size_t lines_with(const std::string& words) const {
    size_t count = 0;
    for (size_t at = 0; (at = nodes.log().find(words, at)) != std::string::npos; ++at)
      ++count;
    return count;
  }
  bool logs(const std::string& words, size_t count = 1) {
    return nodes.run_until([&] { return lines_with(words) >= count; }, 30s);
  }
  /// Waits for a line of each of the two groups.
  bool both_log(const std::string& words) { return logs(words, 2); }
  void accept_last_refusal() {
    const std::string option = "--accept-change=";
    const auto rest = nodes.log().substr(nodes.log().rfind(option) + option.size());
    accepted.insert(rest.substr(0, rest.find_first_of(")\" ")));
  }

  std::set<std::string> accepted;
  caucus::testing::cluster nodes;
  caucus::testing::handles<bonus_wallet_actor> own;
  int32_t bystander_cents = 0;
};

constexpr auto swapped_text =
  "in version 1 of the type 'wallet', the field 'points' stands where the field 'cents' was stored";

} // namespace

TEST_CASE("a program with swapped fields is refused at its start, unless an operator accepts it") {
  wallet_cluster x{1};
  x.nodes.stop(1);
  x.deploy<build::swapped_fields>();
  CHECK_THROWS_WITH(x.nodes.start(1), doctest::Contains{swapped_text});
  CHECK(x.lines_with("would misread the data of the actor 'own'") == 1);
  x.deploy<build::correct>();
  x.nodes.start(1);
  x.check_cents(1, 99);

  x.nodes.stop(1);
  x.deploy<build::swapped_fields>();
  x.accept_last_refusal();
  x.nodes.start(1);
  x.check_cents(1, 1);
  x.nodes.advance(3s);
  x.nodes.stop(1); // The accepted layout wasn't recorded, so nodes with the old program can go on.
  x.accepted.clear();
  x.deploy<build::correct>();
  x.nodes.start(1);
  x.check_cents(1, 99);
}

TEST_CASE("a node with an empty disk and swapped fields stops these groups, and no other") {
  wallet_cluster x{3};
  x.nodes.stop(3);
  x.nodes.wipe(3);
  x.deploy<build::swapped_fields>();
  x.nodes.start(3);
  CHECK(x.both_log(swapped_text));
  CHECK(x.lines_with("skip") == 0);
  x.check_cents(1, 99);
  x.check_bystander(3);
}

TEST_CASE("after an orderly stop, a changed handler doesn't execute old commands") {
  wallet_cluster x{3};
  x.deploy<build::higher_fee>();
  for (const uint64_t node : {1U, 2U, 3U}) {
    x.nodes.stop(node);
    x.nodes.start(node);
    x.check_cents(node, 99);
  }
  x.nodes.stop(3);
  x.nodes.wipe(3);
  x.nodes.start(3);
  x.nodes.advance(20s);
  x.check_cents(3, 99);
  CHECK(x.lines_with("state_differs") == 0);
}

TEST_CASE(
  "a replica that a changed handler makes differ gets the majority's state, whoever leads") {
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    wallet_cluster x{seed % 4 == 0 ? 5U : 3U, seed};
    const auto odd = seed % 3 + 1;
    const auto other = odd % 3 + 1;
    x.deploy<build::higher_fee>();
    x.nodes.stop(odd);
    x.nodes.start(odd);
    x.deploy<build::correct>();
    x.nodes.advance(3s);
    for (const auto* group : {"own", "wallet/@0-of-1"})
      if (seed % 2 == 0)
        x.nodes.ask(*x.nodes.node(odd).group(group), caucus::transfer_leadership{odd});
    const auto acknowledged = x.nodes.ask(x.both(other)[0], pay_atom_v, 100);
    REQUIRE(acknowledged);
    REQUIRE(x.nodes.ask(x.both(other)[1], pay_atom_v, 100));
    const auto check_cents = [&] { // The shard keeps whatever its leader has answered.
      CHECK(x.nodes.ask(x.both(odd)[0], cents_atom_v) == *acknowledged);
      CHECK(x.nodes.ask(x.both(odd)[1], cents_atom_v) == 198);
    };
    if (seed > 6) { // The healing is interrupted.
      x.nodes.advance(std::chrono::milliseconds{caucus::rng{seed}.below(4000)});
      x.nodes.crash(other);
      x.nodes.start(other);
    }
    CHECK(x.logs("event=state_replaced"));
    x.nodes.advance(10s);
    CHECK(x.lines_with("event=state_replaced") == 1);
    CHECK(x.lines_with("since entry ") >= 1);
    CHECK(x.lines_with("of-1 event=state_differs") == 0);
    check_cents();
    x.check_bystander(odd);
    x.nodes.crash(odd);
    x.nodes.start(odd);
    check_cents();
  }
}

TEST_CASE("a replica that waits to be healed doesn't help to outvote the last correct one") {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    CAPTURE(seed);
    wallet_cluster x{3, seed};
    for (const auto* group : {"own", "wallet/@0-of-1"})
      x.nodes.ask(*x.nodes.node(1).group(group), caucus::transfer_leadership{1});
    x.deploy<build::higher_fee>();
    for (const uint64_t node : {3U, 2U}) {
      x.nodes.crash(node);
      x.nodes.wipe(node);
      x.nodes.start(node);
      REQUIRE(x.logs("event=state_differs"));
    }
    x.nodes.advance(30s);
    for (const uint64_t node : {1U, 2U, 3U})
      x.check_cents(node, 99);
  }
}

TEST_CASE("if all replicas differ, none is overwritten, and the groups go on") {
  wallet_cluster x{3};
  for (const auto& actor : x.both(1))
    REQUIRE_FALSE(x.nodes.ask(actor, act_atom_v, "global", "").error());
  x.nodes.advance(20s);
  CHECK(x.lines_with("none has a majority") == 3);
  CHECK(x.lines_with("state_replaced") == 0);
  CHECK(x.nodes.node(2).metrics().find("caucus_replicas_disputed 1") != std::string::npos);
  CHECK(x.nodes.ask(x.nodes.node(1).actor<wallet_actor>("wallet", "abe"), pay_atom_v, 8) == 7);
}

TEST_CASE("an own group doesn't switch to a program that can't replay its log, and a kind does") {
  for (const uint64_t count : {1U, 3U}) {
    CAPTURE(count);
    wallet_cluster x{count};
    const auto restart_all = [&](auto end) {
      for (uint64_t node = 1; node <= count; ++node)
        (x.nodes.*end)(node);
      for (uint64_t node = 1; node <= count; ++node)
        x.nodes.start(node);
      x.nodes.advance(20s);
    };
    CHECK(x.nodes.ask(x.own[1], bonus_atom_v) == 104);
    CHECK(x.nodes.ask(x.nodes.node(1).actor<bonus_wallet_actor>("wallet", "ann"), bonus_atom_v)
          == 104);
    x.deploy<build::without_bonus>();
    restart_all(&caucus::testing::cluster::crash);
    CHECK(x.logs("the command may have been acknowledged"));
    CHECK(x.lines_with("skip") == 0);
    CHECK(x.lines_with("version_switched kind=_/own") == 0);
    CHECK(x.nodes.node(1).version("wallet") == 2);
    CHECK(x.nodes.ask(x.both(1)[0], cents_atom_v) == 104);
    x.check_bystander(1);

    x.nodes.upgrade("own", make_wallet());
    restart_all(&caucus::testing::cluster::stop);
    x.check_cents(1, 104);

    x.deploy<build::without_bonus>();
    restart_all(&caucus::testing::cluster::stop);
    x.check_cents(1, 104);
    CHECK(x.nodes.node(1).version("wallet") == 2);
    CHECK(x.nodes.node(1).version("own") == 2);
  }
}

TEST_CASE("a write to a new field before the switch is reported in an own group, and left to an "
          "old node in a shard") {
  wallet_cluster x{3};
  x.deploy<build::with_visits>();
  x.nodes.crash(1);
  x.nodes.start(1);
  x.nodes.advance(5s);
  CHECK(x.lines_with("upgrade_hazard") == 0);
  x.nodes.ask(*x.nodes.node(1).group("wallet/@0-of-1"), caucus::transfer_leadership{1});
  for (const auto& actor : x.both(1))
    CHECK(x.nodes.ask(actor, pay_atom_v, 100) == 198);
  CHECK(x.logs("discarded (new fields: wallet.visits)"));
  x.nodes.advance(10s);
  CHECK(x.lines_with("state_differs") == 0);
  CHECK(x.lines_with("discarded (new fields") == 1);
  CHECK(x.lines_with("calls wait for the switch") == 1);
}

TEST_CASE("a message that is sent to a mistyped name becomes a dead letter, which is logged") {
  wallet_cluster x{3};
  for (const auto& actor : x.both(1))
    REQUIRE_FALSE(x.nodes.ask(actor, act_atom_v, "send", "mistyped").error());
  CHECK(x.both_log("event=dead_letter id=1 to=\"@send/mistyped\" message=\"pay(int32)\""));
}

TEST_CASE("a timer that never comes holds up no other") {
  caucus::testing::cluster nodes;
  const auto actor = nodes.spawn_replicated("own", make_wallet())[1];
  for (const auto* deed : {"never", "soon"})
    REQUIRE_FALSE(nodes.ask(actor, act_atom_v, deed, "").error());
  nodes.advance(5s);
  CHECK(nodes.ask(actor, cents_atom_v) == 2);
}

} // namespace wallets
