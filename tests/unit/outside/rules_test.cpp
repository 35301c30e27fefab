#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/rules/call_hold.hpp"
#include "actors/outside/attempt_rules.hpp"
#include "actors/outside/destination_file.hpp"
#include "actors/outside/public_address.hpp"
#include "actors/users/authenticator.hpp"

#include <doctest/doctest.h>

namespace caucus::outside {

TEST_CASE("only ordinary addresses of the Internet are public") {
  for (const std::string text :
       {"1.0.0.0", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "172.15.255.255",
        "172.32.0.0", "198.20.0.0", "223.255.255.255", "2001:200::", "2a00::1"})
    CHECK_MESSAGE(is_public_address(text), text);
  for (const std::string text : {"0.0.0.0",
                                 "10.255.255.255",
                                 "100.64.0.0",
                                 "100.127.255.255",
                                 "127.9.9.9",
                                 "169.254.0.1",
                                 "172.16.0.0",
                                 "172.31.255.255",
                                 "192.0.0.8",
                                 "192.168.0.1",
                                 "198.19.0.0",
                                 "224.0.0.0",
                                 "255.255.255.255",
                                 "::",
                                 "::1",
                                 "::ffff:10.0.0.1",
                                 "64:ff9b::a00:1",
                                 "2001::1",
                                 "2001:db8::",
                                 "2002:a00:1::",
                                 "fd00::1",
                                 "fe80::1",
                                 "ff02::1",
                                 "",
                                 "shop.example"})
    CHECK_MESSAGE(!is_public_address(text), text);
}

namespace {

result<destination_map> parse_entry(const std::string& settings) {
  return parse_destinations(
    *saved_text::decode("\xEF\xBB\xBF{ # comment\r\n\"pay\": {" + settings + "}}"), 1 << 20);
}

} // namespace

TEST_CASE("a wrong destination is refused with its line, and without its values") {
  for (const std::string settings :
       {"", R"("url": "HIDDEN")", R"("url": "https://a:HIDDEN@b")", R"("url": "https://a?HIDDEN")",
        R"("url": "http://a", "public": true)", R"("url": "HIDDEN\q")", R"("url": HIDDEN)",
        R"("HIDDEN": 1)", R"("public": true, "headers": {"Authorization": "HIDDEN-HIDDEN"})",
        R"("public": true, "headers": {"a": "HIDDEN\r\nb: c"})",
        R"("url": "http://a", "secret-headers": {"a": "HIDDEN"})",
        R"("public": true, "signing-keys": ["HIDDEN"])", R"("public": true, "concurrency": 0)",
        R"("public": true, "timeout-ms": 1.5)", R"("public": true, "answer-bytes-max": 262145)"}) {
    const auto parsed = parse_entry(settings);
    REQUIRE_MESSAGE(!parsed, settings);
    CHECK(parsed.reason().what.starts_with("line 2"));
    CHECK_MESSAGE(parsed.reason().what.find("HIDDEN") == std::string::npos, parsed.reason().what);
  }
}

TEST_CASE("a destination's secret overrides a handler's header, and is removed from answers") {
  const auto to =
    parse_entry(
      R"("url": "http://a/v1/", "secret-headers": {"Authorization": "Bearer very/secret"})")
      ->at("pay");
  const auto request =
    *make_request(*to, {.target = "/x", .headers = {{"authorization", "own"}}}, 0);
  CHECK(request.url == "http://a/v1/x");
  CHECK(request.headers.at("authorization") == "Bearer very/secret");
  CHECK(judge_attempt(*to, {}, {403, R"(very/secret, very\/secret)"}, 0).body
        == "[secret], [secret]");
}

TEST_CASE("each restore and recovery holds calls until the next release") {
  using cluster::call_hold;
  cluster::node_list all;
  cluster::group_record group;
  CHECK_FALSE(call_hold::of(all, group, false).is_held);
  CHECK(call_hold::of(all, group, true).is_held);
  all.calls_released_at = 5;
  const auto released = call_hold::of(all, group, true);
  CHECK_FALSE(released.is_held);
  SUBCASE("the group") { group.history.recovered_at = 6; }
  SUBCASE("the catalog") { all.skipped.emplace(5, 100); }
  CHECK(call_hold::of(all, group, false).is_held);
  CHECK(call_hold::of(all, group, true).restoration != released.restoration);
}

TEST_CASE("a second release changes nothing for the groups that were created after the first") {
  using cluster::node_verb;
  cluster::catalog books;
  books(cluster::node_command{.verb = node_verb::pause_destination, .text = "a"});
  books(cluster::node_command{node_verb::release_calls});
  const auto first = books.all().calls_released_at;
  REQUIRE(first != 0);
  books(cluster::node_command{.verb = node_verb::pause_destination, .text = "b"});
  books(cluster::node_command{node_verb::release_calls});
  CHECK(books.all().calls_released_at == first);
}

TEST_CASE("each user has a rate of their own, with a burst of two seconds") {
  users::authenticator limits{{}, 10};
  const auto turns = [&](const char* subject, int64_t now_ms) {
    int count = 0;
    while (limits.admit_request({subject}, now_ms * 1'000'000))
      ++count;
    return count;
  };
  CHECK(turns("alice", 0) == 20);
  CHECK(turns("", 0) == 2000);
  CHECK(turns("bob", 0) == 20);
  CHECK(turns("alice", 500) == 5);
  CHECK(turns("alice", 90'000) == 20);
}

} // namespace caucus::outside
