// What a node says if another one wants to stop: its pages, without replicas.

#include "tests/support/served_pages.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

TEST_CASE("a node whose disk is full says so to another one that wants to stop") {
  served_pages x; // Node 2.
  membership::configuration members;
  members.voters = {node_id{1}, node_id{2}};
  x.parts.reports->board.add("orders")->tell_members(
    std::make_shared<const membership::configuration>(members));
  const std::string full = R"("kind":"full")";
  CHECK_FALSE(x.get("/v1/may-stop?local&node=1").has(full));
  x.parts.storage->room.tell("no room");
  CHECK(x.get("/v1/may-stop?local&node=1").has(full));
  CHECK_FALSE(x.get("/v1/may-stop?local&node=3").has(full)); // They share no group.
}

TEST_CASE("a node doesn't stop in the first moments after another one has come back") {
  served_pages x;
  constexpr int64_t second = 1'000'000'000;
  x.parts.peers->known.note_up(node_id{3}, 100 * second);
  x.now_ns = 102 * second;
  CHECK(x.get("/v1/may-stop")
          .has("no: node 3 has only just been connected; ask again in a few seconds."));
  x.now_ns = 103 * second; // Three election timeouts.
  CHECK(x.get("/v1/may-stop").has(R"("may_stop":true)"));
}

} // namespace caucus::testing
