#include "actors/peers/known_peers.hpp"

#include <doctest/doctest.h>

using namespace caucus;

TEST_CASE("attempts to reach a peer don't change since when it is lost") {
  known_peers peers;
  const node_id two{2};
  peers.set_places({{two, {{"host2", 7101}}}}, 10);
  CHECK(peers.find(two)->since_ns == 10);
  peers.note_up(two, 20);
  CHECK(peers.find(two)->is_connected);
  peers.note_down(two, {errc::unreachable, "the peer hung up"}, 30);
  peers.note_down(two, {errc::unreachable, "Connection refused"}, 40);
  CHECK(peers.find(two)->since_ns == 30);
  CHECK(peers.find(two)->reason == "Connection refused");
  peers.set_places({{two, {{"host4", 7101}}}}, 50);
  CHECK(peers.find(two)->since_ns == 30);
  CHECK(peers.find(two)->places[0].host == "host4");
}

TEST_CASE("strangers are no peers, and peers that were removed are forgotten") {
  known_peers peers;
  peers.note_down(node_id{7}, {errc::unreachable, "refused"}, 10);
  CHECK(peers.all().empty());
  peers.note_up(node_id{2}, 10);
  peers.set_places({{node_id{3}, {{"host3", 7101}}}}, 20);
  CHECK_FALSE(peers.find(node_id{2}));
  CHECK(peers.all().size() == 1);
}

TEST_CASE("a new member that connects before the log names it is connected from then on") {
  known_peers peers;
  const node_id early{5};
  peers.note_up(early, 10);
  peers.set_places({{node_id{4}, {{"host4", 7101}}}}, 20);
  CHECK_FALSE(peers.find(early));
  peers.set_places({{node_id{4}, {{"host4", 7101}}}, {early, {{"host5", 7101}}}}, 30);
  CHECK(peers.find(early)->is_connected);
  CHECK(peers.find(early)->since_ns == 10);
  CHECK(peers.find(early)->places[0].host == "host5");
  CHECK_FALSE(peers.find(node_id{4})->is_connected);
  peers.set_places({}, 40);
  peers.note_down(early, {errc::unreachable, "the peer hung up"}, 50);
  peers.set_places({{early, {{"host5", 7101}}}}, 60);
  CHECK_FALSE(peers.find(early)->is_connected);
  CHECK(peers.find(early)->since_ns == 60);
}

TEST_CASE("a peer that is refused is another trouble than one that is away") {
  known_peers peers;
  const node_id peer{2};
  peers.set_places({{peer, {}}}, 1);
  peers.note_down(peer, {errc::identity_mismatch, "another data directory"}, 2);
  CHECK(peers.find(peer)->is_refused);
  peers.note_down(peer, {errc::unreachable, "Connection refused"}, 3);
  CHECK_FALSE(peers.find(peer)->is_refused);
  CHECK(peers.find(peer)->since_ns == 1);
  peers.note_down(peer, {errc::identity_mismatch, "another data directory"}, 4);
  peers.note_up(peer, 5);
  CHECK_FALSE(peers.find(peer)->is_refused);
}
