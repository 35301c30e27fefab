#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/catalog_actors/catalog_actor.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

using namespace std::chrono_literals;

TEST_SUITE("cluster/placed_groups") {

  TEST_CASE("a group on three of nine nodes is reached from each of them") {
    placed_cluster x{9};
    CHECK(x.add(x.begin(1, "tally/a", {4, 6, 8})) == 1);
    for (uint64_t id = 1; id <= 9; ++id) {
      CHECK(x.add(x.find(id, "tally/a")) == id + 1);
      CHECK(x.replicas_on(id) == (id == 4 || id == 6 || id == 8 ? 1 : 0));
    }
    const std::string large(900'000, 'x');
    CHECK(x.ask(x.find(1, "tally/a"), caf::put_atom_v, large).ok());
    CHECK(*x.ask(x.find(2, "tally/a"), caf::put_atom_v, std::string{}) == large);
  }

  TEST_CASE("what can't be begun is refused with the reason") {
    placed_cluster x{3};
    const auto begin = [&](const std::string& name, const group_options& how = {}) {
      return x.at(1).begin_group<writers_actor>(name, how);
    };
    CHECK(is_refused_with(begin("tally"), "KIND/NAME"));
    CHECK(is_refused_with(begin("caucus/directory"), "isn't 'caucus'"));
    CHECK(is_refused_with(begin("other/a"), "offer the kind 'other'"));
    CHECK(is_refused_with(begin("tally/a", {.replicas = 5}), "needs 5 active nodes"));
    CHECK(is_refused_with(begin("tally/a", {.nodes = {node_id{7}}}), "no node 7"));
    CHECK(
      is_refused_with(begin("tally/a", {.settings = {{"tick-ms", 5}}}), "no setting 'tick-ms'"));
    CHECK(is_refused_with(x.at(1).find_group<writers_actor>("tally/a"), "no group 'tally/a'"));
  }

  TEST_CASE("a deleted group never meets the next one of its name, also on a node that slept") {
    placed_cluster x{3};
    const auto old = x.begin(1, "tally/a");
    x.add(old);
    CHECK(x.add(old) == 2);
    x.crash(3);
    REQUIRE(x.at(2).delete_group("tally/a"));
    const auto next = x.begin(2, "tally/a");
    CHECK(x.add(next) == 1);
    CHECK(is_refused_with(x.try_add(old), "'tally/a' was deleted"));
    x.run(3);
    CHECK(x.add(x.find(3, "tally/a")) == 2);
    x.advance(2s); // It has missed the founding, so it votes only once it has caught up.
    x.crash(1);
    CHECK(x.add(next) == 3);
  }

  TEST_CASE("deleting a group answers who waits for it") {
    placed_cluster x{5};
    const auto group = x.begin(1, "tally/a", {3, 4, 5});
    x.add(group);
    x.crash(4);
    x.crash(5);
    std::optional<result<uint64_t>> answer;
    x.send(group, caf::add_atom_v, uint64_t{0}, [&](const auto& told) { answer = told; });
    CHECK(is_refused_with(x.at(1).delete_group("tally/a"), "is pending"));
    REQUIRE(x.run_until([&] { return answer.has_value(); }, 1s));
    CHECK(is_refused_with(*answer, "was deleted"));
    CHECK(x.replicas_on(3) == 0);
  }

  TEST_CASE("a closed group leaves memory, moves, survives restarts and opens with its state") {
    placed_cluster x{4};
    const auto group = *x.at(1).begin_group<writers_actor>(
      "tally/a", {.nodes = {node_id{1}, node_id{2}, node_id{3}},
                  .settings = {{"snapshot-entries", 4}, {"snapshot-interval-ms", 0}}});
    for (uint64_t i = 1; i <= 12; ++i) {
      CHECK(x.add(group) == i);
      REQUIRE(x.at(2).close_group("tally/a"));
      CHECK(is_refused_with(x.try_add(group), "is closed"));
      CHECK(x.replicas_on(1) + x.replicas_on(2) + x.replicas_on(3) + x.replicas_on(4) == 0);
      if (i == 8) {
        REQUIRE(x.at(1).drain(node_id{3}));
        REQUIRE(x.comes_to(1, "tally/a", {1, 2, 4}));
        x.crash(2);
        x.run(2);
        x.advance(3s);
        CHECK(x.replicas_on(2) == 0);
      }
      x.begin(4, "tally/a");
    }
    CHECK(x.status(*x.at(1).group("tally/a")).snapshot > 0);
  }

  TEST_CASE("groups go on, also after a restart, while the catalog has no majority") {
    placed_cluster x{7};
    CHECK(x.add(x.begin(4, "tally/a", {5, 6, 7})) == 1);
    for (const uint64_t id : {1U, 2U, 3U, 6U, 7U})
      x.crash(id);
    x.run(6);
    CHECK(x.add(x.find(4, "tally/a")) == 2);
    CHECK(x.add(x.begin(6, "tally/a")) == 3);
    CHECK(is_refused_with(x.at(4).begin_group<writers_actor>("tally/b"), "needs a majority"));
    CHECK(is_refused_with(x.try_run(8, 4), "needs a majority"));
  }

  TEST_CASE("a founder that has lost its disk gets its placed groups back") {
    placed_cluster x{3};
    const auto group = x.begin(2, "tally/a");
    x.add(group);
    x.crash(1);
    x.wipe(1);
    x.run(1);
    x.network().redial();
    x.advance(1s);
    x.network().redial();
    x.advance(10s);
    x.crash(3);
    CHECK(x.add(group) == 2);
    CHECK(x.add(x.begin(1, "tally/b")) == 1);
  }

  TEST_CASE("members that are changed behind the catalog's back are restored") {
    placed_cluster x{3};
    const auto group = x.begin(1, "tally/a");
    x.add(group);
    caf::anon_send(*x.at(1).group("tally/a"), change_members{{{member_change_kind::remove, 3}}});
    REQUIRE(x.run_until([&] { return x.books(1).find("tally/a")->is_moving(); }));
    REQUIRE(x.comes_to(1, "tally/a", {1, 2, 3}));
    x.crash(2);
    CHECK(x.add(group) == 2);
  }

  TEST_CASE("a node that has missed more changes than the catalog remembers reads all groups") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/deleted"));
    x.add(x.begin(1, "tally/kept"));
    x.crash(3);
    REQUIRE(x.at(1).delete_group("tally/deleted"));
    cluster::member_reports many;
    for (size_t i = 0; i <= cluster::catalog::recent_max; ++i)
      many.groups.push_back({std::to_string(i), 1, 1, {1}});
    const auto mark = directory_mark_of(x.books(1).find("tally/kept")->generation);
    const auto catalog =
      x.node_of(1).groups().find_replica(std::string{directory_name}, mark).typed;
    caf::anon_send(caf::actor_cast<cluster::catalog_actor>(catalog), many);
    REQUIRE(x.run_until([&] { return x.books(1).size() == many.groups.size() + 1; }));

    x.run(3);
    CHECK(x.add(x.find(3, "tally/kept")) == 2);
    CHECK(x.books(3).size() == many.groups.size() + 1);
    CHECK(x.replicas_on(3) == 1);
    CHECK(x.add(x.begin(3, "tally/next")) == 1);
  }

  TEST_CASE("a handle outlives its node") {
    placed_cluster x{1};
    const auto group = x.begin(1, "tally/a");
    x.add(group);
    x.stop(1);
    CHECK(is_refused_with(x.try_add(group), "the node is stopped"));
  }
}

} // namespace caucus::testing
