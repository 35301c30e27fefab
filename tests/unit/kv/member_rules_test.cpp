#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/members/member_rules.hpp"

#include <doctest/doctest.h>

using namespace kv;

namespace {

std::string test_peer_url(uint64_t id) { return "http://host" + std::to_string(id) + ":2380"; }

/// One letter for each member, whose ids begin with 1: `v` is a voter, `d` a voter that is down,
/// `u` a voter that has never started, and `l` a learner.
member_list members_like(std::string_view letters) {
  member_list members;
  for (const char letter : letters) {
    const uint64_t id = members.size() + 1;
    members.push_back({.record = {id, letter == 'u' ? "" : "name", {test_peer_url(id)}},
                       .is_learner = letter == 'l',
                       .is_active = letter == 'v' || letter == 'l',
                       .match = 100});
  }
  return members;
}

std::string_view refusal_text(const std::optional<api_error>& error) {
  return error ? error->text : "accepted";
}

} // namespace

TEST_CASE("the configuration decides who is listed, and where") {
  const caucus::group_members group{.members = {{1, "host1:2380", "voter"},
                                                {2, "moved:2380", "staging"},
                                                {3, "host3:2380", "learner"},
                                                {4, "host4:2380", "leaving"}}};
  store_about about;
  about.members[1] = {1, "a", {"http://other:1", test_peer_url(1)}, {"https://client:1"}};
  about.members[2] = {2, "", {test_peer_url(2)}};
  about.members[9] = {9, "removed", {test_peer_url(9)}};
  about.addresses = {{grpc_address_id(1), "grpc:1"}, {4, "client:4"}};
  const auto members = list_members(
    group, about, {.founders = {{3, "founder", {test_peer_url(3)}}}, .are_peers_encrypted = true});
  REQUIRE(members.size() == 4);
  CHECK(members[0].record == about.members[1]);
  CHECK(members[0].grpc_url == "https://grpc:1");
  CHECK(members[1].record == member_record{2, "", {"https://moved:2380"}});
  CHECK(members[2].record == member_record{3, "founder", {test_peer_url(3)}});
  CHECK(members[3].record
        == member_record{4, "node-4", {"https://host4:2380"}, {"http://client:4"}});
  for (const auto& member : members)
    CHECK(member.is_learner == (member.record.id == 3));
}

TEST_CASE("a member is added only to a healthy cluster, at a free URL") {
  const auto add = [](std::string_view letters, bool as_learner, const url_list& urls) {
    return refusal_text(check_add(members_like(letters), urls, as_learner, 1));
  };
  const url_list unused{test_peer_url(9)};
  CHECK(add("v", false, unused) == "accepted");
  CHECK(add("vvvl", false, unused) == "accepted");
  CHECK(add("vu", false, unused) == too_few_started.text);
  CHECK(add("vvd", false, unused) == unhealthy_cluster.text);
  CHECK(add("vvd", true, unused) == unhealthy_cluster.text);
  CHECK(add("vl", true, unused) == too_many_learners.text);
  CHECK(add("vv", false, {test_peer_url(9), "https://host2:2380"}) == peer_urls_exist.text);
}

TEST_CASE("a learner is promoted once it has nine tenths of the log") {
  auto members = members_like("vl");
  CHECK(refusal_text(check_promote(members, 1, 1)) == member_not_learner.text);
  CHECK(refusal_text(check_promote(members, 3, 1)) == member_not_found.text);
  members[1].match = 89;
  CHECK(refusal_text(check_promote(members, 2, 1)) == learner_not_ready.text);
  members[1].match = 90;
  CHECK(refusal_text(check_promote(members, 2, 1)) == "accepted");
  members[1].is_active = false;
  CHECK(refusal_text(check_promote(members, 2, 1)) == learner_not_ready.text);
}

TEST_CASE("a removal leaves a majority of started voters") {
  const auto remove = [](std::string_view letters, uint64_t id) {
    return refusal_text(check_remove(members_like(letters), id));
  };
  CHECK(remove("v", 1) == too_few_started.text);
  CHECK(remove("vl", 1) == too_few_started.text);
  CHECK(remove("vl", 2) == "accepted");
  CHECK(remove("vu", 2) == "accepted");
  CHECK(remove("vvu", 1) == too_few_started.text);
  CHECK(remove("vv", 3) == member_not_found.text);
}

TEST_CASE("an update may keep the member's own URL, but not take another's") {
  const auto members = members_like("vv");
  CHECK(refusal_text(check_update(members, 1, {test_peer_url(1)})) == "accepted");
  CHECK(refusal_text(check_update(members, 1, {test_peer_url(2)})) == peer_urls_exist.text);
  CHECK(refusal_text(check_update(members, 3, {test_peer_url(3)})) == member_not_found.text);
}

TEST_CASE("peer URLs have a scheme, a host and a port, and nothing else") {
  for (const auto* url : {"", "host:1", "unix://host:1", "http://host", "http://host:0",
                          "http://host:1/", "http://user@host:1", "http://::1:1"})
    CHECK_MESSAGE(check_peer_urls({url}).has_value(), url);
  CHECK(check_peer_urls({}).has_value());
  CHECK(check_peer_urls(url_list(17, test_peer_url(1))).has_value());
  CHECK(to_string(*peer_address_of({"https://[::1]:1"})) == "[::1]:1");
  CHECK(to_string(*peer_address_of({"http://0.0.0.0:1"})) == "127.0.0.1:1");
  CHECK(to_string(*peer_address_of({"http://z:1", "http://127.0.0.1:1", "http://b:1"})) == "b:1");
}
