#include "actors/cluster/rules/catalog_founding.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

using namespace std::chrono_literals;

namespace {

/// Nodes 1 to 3 have counted to 2, and are down. Then node 3 lost its disk, and began a second
/// cluster with nodes 4 and 5, which had never run.
struct two_clusters : placed_cluster {
  two_clusters() : placed_cluster{5, 1, {}, {4, 5}} {
    CHECK(add(begin_when_ready(1)) == 1);
    CHECK(add(find(1, "tally/a")) == 2);
    for (uint64_t id = 1; id <= 3; ++id)
      crash(id);
    wipe(3);
    for (uint64_t id = 3; id <= 5; ++id)
      run(id);
    CHECK(add(begin_when_ready(4)) == 1);
  }

  writers_actor begin_when_ready(uint64_t id) {
    REQUIRE(run_until([&] { return at(id).feature_level() == feature_level::newest; }));
    return begin(id, "tally/a");
  }
  void meet_without_wiped_member() {
    const auto second = find(4, "tally/a");
    crash(3);
    run(1);
    run(2);
    pass(5s);
    CHECK_FALSE(try_add(second).ok());
    CHECK_FALSE(try_add(find(1, "tally/a")).ok());
    for (const uint64_t id : {1U, 2U, 4U, 5U})
      CHECK(health(id).trouble == two_clusters_error);
  }
  void check_that_only_the_older_one_serves() {
    for (const uint64_t id : {1U, 2U, 4U, 5U})
      CHECK(health(id).healthy == (id <= 2));
    CHECK(add(find(1, "tally/a")) == 3);
  }
};

} // namespace

TEST_SUITE("cluster/missing_founder") {

  TEST_CASE("a majority founds the catalog unless one of it has met a node that is silent") {
    const cluster::address_book all{{1, "a:1"}, {2, "b:1"}, {3, "c:1"}};
    const cluster::address_book without_1{{1, ""}, {2, "b:1"}, {3, "c:1"}};
    const auto plan = [&](uint64_t self, std::map<uint64_t, cluster::address_book> answers) {
      return cluster::plan_catalog({.self = self, .known = all, .answers = std::move(answers)});
    };
    CHECK(plan(1, {{1, all}, {2, all}, {3, all}}) == all);
    CHECK(plan(2, {{2, without_1}, {3, without_1}}) == all);
    CHECK_FALSE(plan(3, {{2, without_1}, {3, without_1}})); // The lowest id founds it.
    CHECK_FALSE(plan(2, {{2, without_1}, {3, all}}));       // Node 1 may have founded one with 3.
    CHECK_FALSE(plan(2, {{2, {{1, ""}, {2, "b:1"}, {3, ""}}}}));
  }

  TEST_CASE("two of three founders begin under today's rules, and the third joins them later") {
    for (uint64_t late = 1; late <= 3; ++late) {
      CAPTURE(late);
      placed_cluster x{3, late, {}, {late}};
      const auto early = late % 3 + 1;
      REQUIRE(x.run_until([&] { return x.at(early).feature_level() == feature_level::newest; }));
      const auto tally = x.begin(early, "tally/a");
      CHECK(x.add(tally) == 1);
      CHECK(x.books(early).find("tally/a")->voters().size() == 2);
      x.run(late);
      x.pass(5s);
      REQUIRE(x.comes_to(late, "tally/a", {1, 2, 3}));
      x.crash(early);
      CHECK(x.add(x.find(late, "tally/a")) == 2);
    }
  }

  TEST_CASE("no second catalog arises, whenever its founder is cut off") {
    for (uint64_t seed = 1; seed <= 12; ++seed) {
      CAPTURE(seed);
      placed_cluster x{3, seed, {}, {3}};
      const auto mark_on = [&](uint64_t id) { return x.books(id).status()->mark; };
      while (mark_on(1) == 0 && x.elapsed() < 60s)
        if (!x.step())
          x.advance(1ms);
      REQUIRE(mark_on(1) != 0);
      for (uint64_t steps = (seed - 1) * (seed - 1); steps > 0; --steps)
        x.step();
      x.network().cut(node_id{1}, node_id{2});
      x.network().cut(node_id{1}, node_id{3});
      x.run(3);
      x.pass(25s);
      x.network().heal_all();
      x.pass(5s);
      CHECK(mark_on(2) == mark_on(1));
      CHECK(mark_on(3) == mark_on(1));
      CHECK(x.add(x.begin(3, "tally/a")) == 1);
    }
  }

  TEST_CASE("wiped founders that began anew stop when the founder with the data returns") {
    placed_cluster x{3};
    CHECK(x.add(x.begin(1, "tally/a")) == 1);
    for (uint64_t id = 1; id <= 3; ++id)
      x.crash(id);
    x.wipe(2);
    x.wipe(3);
    x.run(2);
    x.run(3);
    REQUIRE(x.run_until([&] { return x.books(2).status()->is_fresh(); }));
    x.pass(2s);
    x.run(1);
    x.pass(5s);
    CHECK(x.health(1).healthy);
    CHECK_FALSE(x.health(2).healthy);
    CHECK_FALSE(x.health(3).healthy);
  }

  TEST_CASE("founders that never met the older cluster stop with the wiped one that they joined") {
    two_clusters x;
    x.run(1);
    x.run(2);
    x.pass(5s);
    CHECK_FALSE(x.health(3).healthy);
    x.check_that_only_the_older_one_serves();
  }

  TEST_CASE("neither of two clusters serves until their wiped member shows which is the older") {
    two_clusters x;
    x.meet_without_wiped_member();
    CHECK(is_refused_with(x.try_run(3), "holds a second cluster"));
    x.pass(5s);
    x.check_that_only_the_older_one_serves();
  }
}

} // namespace caucus::testing
