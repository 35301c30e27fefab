#include "actors/peers/feature_gate.hpp"

#include <doctest/doctest.h>

namespace caucus {

namespace {

/// As a supervisor has them: with something behind each id.
const std::map<node_id, int> peers{{node_id{2}, 0}, {node_id{3}, 0}};

} // namespace

TEST_CASE("level 14 is in force before the members have met, and on the data of an older release") {
  for (const uint16_t remembered : {uint16_t{0}, uint16_t{9}})
    CHECK(feature_gate{15, remembered}.level() == 14);
}

TEST_CASE("a feature level is in force once all members are connected and speak it") {
  feature_gate gate{16, 14};
  CHECK(gate.decide(peers) == 14);
  gate.hear(node_id{2}, 16);
  CHECK(gate.decide(peers) == 14);
  gate.hear(node_id{3}, 15);
  CHECK(gate.decide(peers) == 15);
  gate.hear(node_id{9}, 14); // Of no group.
  CHECK(gate.decide(peers) == 15);
}

TEST_CASE("a member that is away doesn't lower the level, an older one that comes back does") {
  feature_gate gate{15, 15};
  CHECK(gate.decide(peers) == 15);
  gate.hear(node_id{2}, 15);
  gate.lose(node_id{2});
  CHECK(gate.decide(peers) == 15);
  gate.hear(node_id{2}, 14);
  CHECK(gate.decide(peers) == 14);
}

TEST_CASE("a member that has never run holds the level only while it is connected") {
  feature_gate gate{15, 0};
  gate.hear(node_id{2}, 15);
  CHECK(gate.set_evidence({.never_run = {node_id{3}}}));
  CHECK_FALSE(gate.set_evidence({.never_run = {node_id{3}}}));
  CHECK(gate.decide(peers) == 15);
  gate.hear(node_id{3}, 14);
  CHECK(gate.decide(peers) == 14);
}

TEST_CASE("a node with a new disk adopts the level that the catalog shows") {
  feature_gate gate{15, 0};
  gate.set_evidence({.level = 15});
  CHECK(gate.decide(peers) == 15);
}

TEST_CASE("an option holds the level, also where a higher one was in force") {
  feature_gate gate{14, 15};
  CHECK(gate.level() == 14);
  gate.hear(node_id{2}, 15);
  gate.hear(node_id{3}, 15);
  CHECK(gate.decide(peers) == 14);
}

TEST_CASE("a node alone needs nobody's consent") {
  CHECK(feature_gate{15, 0}.decide(std::map<node_id, int>{}) == 15);
}

} // namespace caucus
