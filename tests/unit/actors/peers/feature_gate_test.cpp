#include "actors/peers/feature_gate.hpp"

#include <doctest/doctest.h>

namespace caucus {

namespace {

/// As a supervisor has them: with something behind each id.
const std::map<node_id, int> peers{{node_id{2}, 0}, {node_id{3}, 0}};

} // namespace

TEST_CASE("a feature level is in force once all members are connected and speak it") {
  feature_gate gate{3, 1};
  CHECK(gate.decide(peers) == 1);
  gate.hear(node_id{2}, 3);
  CHECK(gate.decide(peers) == 1);
  gate.hear(node_id{3}, 2);
  CHECK(gate.decide(peers) == 2);
  gate.hear(node_id{9}, 1); // Of no group.
  CHECK(gate.decide(peers) == 2);
}

TEST_CASE("a member that is away doesn't lower the level, an older one that comes back does") {
  feature_gate gate{2, 2};
  CHECK(gate.decide(peers) == 2);
  gate.hear(node_id{2}, 2);
  gate.lose(node_id{2});
  CHECK(gate.decide(peers) == 2);
  gate.hear(node_id{2}, 1);
  CHECK(gate.decide(peers) == 1);
}

TEST_CASE("an option holds the level, also where a higher one was in force") {
  feature_gate gate{1, 2};
  CHECK(gate.level() == 1);
  gate.hear(node_id{2}, 2);
  gate.hear(node_id{3}, 2);
  CHECK(gate.decide(peers) == 1);
}

TEST_CASE("the use of an older feature doesn't take back that of a newer one") {
  feature_gate gate{feature_level::newest, feature_level::first};
  CHECK(gate.note_use(feature_level::containment));
  CHECK_FALSE(gate.note_use(feature_level::health));
  const std::map<node_id, int> absent{{node_id{2}, 0}};
  CHECK(gate.decide(absent) == feature_level::containment);
}

TEST_CASE("a node alone needs nobody's consent") {
  const feature_gate gate{2, 1};
  CHECK(gate.decide(std::map<node_id, int>{}) == 2);
}

} // namespace caucus
