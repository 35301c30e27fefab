// What the log says about leaders: everything while little happens, and few lines when all groups
// of a node change at once.

#include "actors/reports/leader_lines.hpp"

#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

constexpr int64_t second_ns = 1'000'000'000;

struct told_lines {
  leader_lines lines;
  unready_groups unready;
  recording_logger log;

  void change(int times, int64_t now_ns) {
    for (int i = 0; i < times; ++i)
      lines.tell("event=leader_changed", now_ns, log);
  }
  void look(int64_t now_ns) { lines.sum_up(now_ns, 2000, unready, log); }
};

} // namespace

TEST_CASE("changes of leaders have a line each while there are no more than ten in a second") {
  told_lines x;
  for (int64_t second = 1; second <= 3; ++second) {
    x.change(10, second * second_ns);
    x.look(second * second_ns + second_ns / 2);
  }
  CHECK(x.log.count("event=leader_changed") == 30);
  CHECK(x.log.count("event=leaders_changed") == 0);
}

TEST_CASE("more changes are summed up once a second, until all groups have a leader") {
  told_lines x;
  x.unready.tell("orders", unready_groups::lack::leader);
  x.unready.tell("stock", unready_groups::lack::start);
  x.change(1000, second_ns);
  x.look(second_ns + second_ns / 2);
  CHECK(x.log.count("event=leaders_changed") == 0);
  x.look(2 * second_ns);
  CHECK(x.log.count("event=leaders_changed changes=990 groups=2000 without_leader=1 "
                    "such_as=\"orders\"")
        == 1);
  x.change(5, 2 * second_ns + 1);
  x.look(3 * second_ns);
  CHECK(x.log.count("event=leaders_changed changes=5 groups=2000 without_leader=1 ") == 1);
  x.unready.tell("orders", unready_groups::lack::nothing);
  x.change(1, 3 * second_ns + 1);
  x.look(4 * second_ns);
  CHECK(x.log.count("event=leaders_changed changes=1 groups=2000 without_leader=0") == 1);
  CHECK(x.log.count("event=leader_changed") == 10);
  x.change(1, 4 * second_ns + 1);
  CHECK(x.log.count("event=leader_changed") == 11);
}

TEST_CASE("a group that finds no leader keeps no other's line back for ever") {
  told_lines x;
  x.unready.tell("orders", unready_groups::lack::leader);
  x.change(11, second_ns);
  x.look(2 * second_ns);
  x.look(3 * second_ns);
  x.change(1, 3 * second_ns + 1);
  CHECK(x.log.count("event=leader_changed") == 11);
  CHECK(x.log.count("event=leaders_changed") == 1);
}

TEST_CASE("a node that stops tells what it hasn't summed up") {
  told_lines x;
  x.change(12, second_ns);
  x.lines.finish(2000, x.unready, x.log);
  x.lines.finish(2000, x.unready, x.log);
  CHECK(x.log.count("event=leaders_changed changes=2 ") == 1);
}

TEST_CASE("a start with many groups writes few lines about leaders, and so does a node's death") {
  constexpr size_t groups = 200;
  virtual_cluster cluster{{.seed = 5}};
  for (uint64_t id = 1; id <= 3; ++id)
    REQUIRE(cluster.start(id).ok());
  for (size_t i = 1; i < groups; ++i)
    for (uint64_t id = 1; id <= 3; ++id)
      REQUIRE(cluster.node_of(id)
                .groups()
                .create_group("one-of-" + std::to_string(i), cluster.machine())
                .ok());
  const auto has_leaders = [&](uint64_t id) {
    return cluster.node_of(id).parts().reports->unready.look(0).all == 0;
  };
  const auto count = [&](std::string_view part) { return cluster.log(2).count(part); };
  const auto wait = [&] {
    REQUIRE(cluster.run_until([&] { return has_leaders(2) && has_leaders(3); }, 120s));
    cluster.advance(3s);
  };
  wait();
  CHECK(count("event=leader_changed") <= 20);
  CHECK(count("event=leaders_changed") >= 1);
  CHECK(count("event=leaders_changed") <= 30);
  CHECK(count(" groups=200 without_leader=0") >= 1);
  const auto before = count("leader");
  cluster.crash(1);
  cluster.advance(3s);
  wait();
  CHECK(count("leader") > before);
  CHECK(count("leader") <= before + 40);
}

} // namespace caucus::testing
