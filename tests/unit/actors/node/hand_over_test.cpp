// A node that is stopped in order gives its leaderships away first.

#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

struct led_cluster : virtual_cluster {
  explicit led_cluster(options how) : virtual_cluster{std::move(how)} {
    start_all();
    REQUIRE(run_until([&] { return leader() != 0; }));
  }
};

} // namespace

TEST_CASE("after an orderly stop of its leader a group has another one at once") {
  led_cluster cluster{{.seed = 2}};
  SUBCASE("awake") {}
  SUBCASE("asleep") { cluster.advance(5s); }
  const auto first = cluster.leader();
  cluster.stop(first);
  const auto second = cluster.leader(); // No time has passed since.
  CHECK(second != 0);
  cluster.stop(second); // The last that can vote for the third.
  CHECK(cluster.status(6 - first - second).role == "leader");
}

TEST_CASE("nothing that was asked of a leader that stops is lost") {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    led_cluster cluster{{.seed = seed}};
    recording_client client{cluster.system()};
    const auto first = cluster.leader();
    for (int i = 0; i < 20; ++i)
      client.propose(cluster.group(i % 2 == 0 ? first : first % 3 + 1), "x");
    cluster.stop(first);
    REQUIRE(cluster.run_until([&] { return client.answered() == 20; }, 1s));
    for (size_t i = 0; i < 20; ++i)
      CHECK(client.at(i)->kind != outcome_kind::unknown);
    const auto left = cluster.leader();
    REQUIRE(left != 0);
    CHECK(cluster.status(left).machine == "{\"count\":" + std::to_string(client.committed()) + "}");
  }
}

TEST_CASE("each of many groups gets another leader") {
  constexpr size_t groups = 300; // More than are given away at a time.
  led_cluster cluster{{.seed = 3}};
  std::map<std::string, std::map<uint64_t, group_actor>> all;
  for (size_t i = 0; i < groups; ++i)
    for (uint64_t id = 1; id <= 3; ++id) {
      const auto name = "one-of-" + std::to_string(i);
      all[name].emplace(id, *cluster.node_of(id).groups().create_group(name, cluster.machine()));
    }
  cluster.advance(5s);
  cluster.stop(1);
  for (auto& [name, replicas] : all) {
    replicas.erase(1);
    CHECK(cluster.virtual_nodes::leader(replicas) != 0);
  }
}

TEST_CASE("who is alone stops at once, and a crash gives nothing away") {
  led_cluster alone{{.nodes = 1}};
  const auto before = alone.log().size();
  alone.stop(1);
  CHECK(alone.log().find("still_leads", before) != std::string::npos);
  led_cluster cluster{{.seed = 4}};
  cluster.crash(cluster.leader());
  CHECK(cluster.leader() == 0);
}

} // namespace caucus::testing
