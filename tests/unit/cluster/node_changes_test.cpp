#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

using namespace std::chrono_literals;

TEST_SUITE("cluster/node_changes") {

  TEST_CASE("a cluster grows from one node, and outlives it") {
    placed_cluster x{1};
    x.add(x.begin(1, "tally/a"));
    for (uint64_t id = 2; id <= 4; ++id) {
      x.run(id);
      CHECK(x.at(id).id() == node_id{id});
    }
    REQUIRE(x.at(1).leave(node_id{1}));
    REQUIRE(x.is_removed_soon(1, 1));
    CHECK(x.health(1).trouble.find("was removed") != std::string::npos);
    REQUIRE(x.comes_to(2, "tally/a", {2, 3, 4}));
    for (uint64_t id = 1; id <= 4; ++id)
      x.crash(id);
    x.run(3);
    x.run(4);
    CHECK(x.add(x.find(3, "tally/a")) == 2);
  }

  TEST_CASE("a replica comes back to a node that it has left") {
    placed_cluster x{4};
    const auto group = x.begin(1, "tally/a", {1, 2, 3});
    for (uint64_t round = 1; round <= 4; ++round) {
      const node_id drained{round % 2 == 1 ? 3U : 4U};
      CHECK(x.add(group) == round);
      REQUIRE(x.at(1).drain(drained));
      REQUIRE(x.comes_to(1, "tally/a", {1, 2, 7 - drained.value()}));
      CHECK(x.replicas_on(drained.value()) == 0);
      REQUIRE(x.at(1).keep(drained));
      x.crash(4);
      x.run(4);
    }
    x.crash(2);
    CHECK(x.add(group) == 5);
  }

  TEST_CASE(
    "a drain without another node gives the lead away, says why it waits, and can be taken back") {
    placed_cluster x{3};
    for (const auto* name : {"tally/a", "tally/b", "tally/c", "tally/d"})
      x.add(x.begin(1, name));
    const auto leader = x.status(*x.at(1).group("tally/a")).leader;
    REQUIRE(x.at(1).drain(node_id{leader}));
    x.advance(3s);
    CHECK(x.node_of(leader).parts().reports->board.led() == 0);
    CHECK(x.books(2).all()->obstacle.find("no other node can take") != std::string::npos);
    REQUIRE(x.at(2).keep(node_id{leader}));
    x.run(4);
    x.advance(3s);
    CHECK(x.replicas_on(leader) == 4);
    CHECK(x.books(2).all()->obstacle.empty());
  }

  TEST_CASE("a drain stops blaming a node as soon as that node is back") {
    placed_cluster x{4, 1, [](node_options& options) {
                       options.balance = false;
                       options.moves_per_second = 1;
                     }};
    for (int i = 0; i < 20; ++i)
      x.add(x.begin(1, "tally/" + std::to_string(i), {1, 2, 3}));
    const auto blames_node = [&] {
      return x.books(1).all()->obstacle.find("but is away") != std::string::npos;
    };
    x.crash(4);
    x.pass(5s);
    REQUIRE(x.at(1).drain(node_id{3}));
    REQUIRE(x.run_until(blames_node));
    x.run(4);
    x.pass(3s);
    CHECK(!blames_node());
    CHECK(x.replicas_on(3) > 10);
  }

  TEST_CASE("a removed node stays out, and its id isn't given again") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    x.run(4);
    x.advance(1s);
    CHECK(is_refused_with(x.at(1).remove(node_id{4}), "is running"));
    for (const uint64_t id : {4U, 3U}) {
      x.crash(id);
      CHECK(is_refused_with(x.at(1).leave(node_id{id}), "doesn't answer"));
      REQUIRE(x.at(1).remove(node_id{id}));
      REQUIRE(x.is_removed_soon(1, id));
    }
    CHECK(is_refused_with(x.try_run(4), "node 4 was removed"));
    CHECK(is_refused_with(x.at(1).keep(node_id{4}), "removed for good"));
    x.wipe(4);
    x.run(4);
    CHECK(x.at(4).id() == node_id{5});
    CHECK(x.comes_to(1, "tally/a", {1, 2, 5}));
    x.run(3);
    x.advance(1s);
    CHECK(x.log().find("node 3 was removed from the cluster for good") != std::string::npos);
  }

  TEST_CASE("a node that is dead for long is removed only if the option says so") {
    for (const uint64_t after_ms : {0U, 5000U}) {
      placed_cluster x{4, 1, [&](node_options& with) { with.remove_dead_after_ms = after_ms; }};
      x.add(x.begin(2, "tally/a", {1, 2, 3}));
      x.crash(1);
      x.advance(4s);
      CHECK(x.books(2).all()->stays(1));
      CHECK(x.is_removed_soon(2, 1) == (after_ms != 0));
      CHECK(x.comes_to(2, "tally/a", {after_ms != 0 ? 4U : 1U, 2, 3}));
    }
  }

  TEST_CASE("a program's own groups move only when asked") {
    placed_cluster x{3};
    const auto open = [&](uint64_t id) {
      return x.at(id).spawn_replicated("own", make_writers_tally());
    };
    const std::array handles{open(1), open(2), open(3)};
    for (uint64_t count = 0; const auto& handle : handles)
      CHECK(x.add(handle) == ++count);
    REQUIRE(x.comes_to(1, "own", {1, 2, 3}));
    x.run(4); // Its program doesn't open the group.
    x.run(5);
    const auto on_new = open(5);
    x.advance(5s);
    CHECK(x.books(1).find("own")->voters() == cluster::node_set{1, 2, 3});
    CHECK(is_refused_with(x.at(1).delete_group("own"), "open the group"));
    REQUIRE(x.at(1).leave(node_id{2}));
    REQUIRE(x.comes_to(1, "own", {1, 3, 5}));
    CHECK(x.add(on_new) == 4);
    CHECK(x.add(x.find(4, "own")) == 5);
  }

  TEST_CASE("a lone founder that has lost its disk doesn't lead alone again") {
    bool is_wiped = false;
    placed_cluster x{1, 1, [&](node_options& with) {
                       with.join = std::exchange(is_wiped, false);
                       if (with.join)
                         with.members.emplace(node_id{2}, endpoint{"memory", 2});
                     }};
    x.add(x.begin(1, "tally/a"));
    x.run(2);
    x.run(3);
    REQUIRE(x.comes_to(2, "tally/a", {1, 2, 3}));
    x.advance(3s);
    x.crash(1);
    x.wipe(1);
    is_wiped = true;
    x.run(1);
    for (int i = 0; i < 10; ++i) {
      x.advance(1s);
      x.network().redial();
    }
    CHECK(x.add(x.find(1, "tally/a")) == 2);
    x.crash(2);
    CHECK(x.add(x.find(3, "tally/a")) == 3);
  }

  TEST_CASE("a node isn't removed with a group that the catalog was told to forget") {
    placed_cluster x{2};
    const auto forget = [&] {
      bool is_done = false;
      (*x.node_of(3).cluster_service())
        ->submit(cluster::group_command{cluster::group_verb::erase, "own"},
                 [&](const auto& told) { is_done = told.ok(); });
      REQUIRE(x.run_until([&] { return is_done; }));
    };
    for (const uint64_t id : {1U, 2U})
      x.at(id).spawn_replicated("own", make_writers_tally());
    REQUIRE(x.comes_to(1, "own", {1, 2}));
    x.run(3);
    forget();
    CHECK(x.comes_to(3, "own", {1, 2})); // It is open.
    for (const uint64_t id : {1U, 2U}) {
      x.stop(id);
      x.run(id);
    }
    x.advance(5s);
    forget();
    x.stop(1);
    x.run(1); // It is on disk.
    REQUIRE(x.at(1).leave(node_id{1}));
    CHECK_FALSE(x.is_removed_soon(3, 1));
  }

  TEST_CASE("the survivor of a cluster goes on with its placed groups") {
    bool is_forced = false;
    placed_cluster x{4, 1, [&](node_options& with) {
                       with.force_new_cluster = std::exchange(is_forced, false);
                       if (with.force_new_cluster)
                         std::erase_if(with.members,
                                       [&](const auto& one) { return one.first != with.id; });
                     }};
    x.add(x.begin(1, "tally/a", {1, 2, 3}));
    x.add(x.begin(1, "tally/b", {2, 3, 4}));
    for (uint64_t id = 1; id <= 4; ++id)
      x.crash(id);
    is_forced = true;
    x.run(1);
    CHECK(x.add(x.find(1, "tally/a")) == 2);
    CHECK(is_refused_with(x.try_add(x.find(1, "tally/b")), "lost all its replicas"));
    x.run(5);
    x.run(6);
    CHECK(x.comes_to(1, "tally/a", {1, 5, 6}));
  }
}

} // namespace caucus::testing
