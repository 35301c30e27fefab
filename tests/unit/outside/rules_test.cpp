#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/rules/call_hold.hpp"
#include "actors/outside/attempt_rules.hpp"
#include "actors/outside/destination_file.hpp"
#include "actors/outside/form_body.hpp"
#include "actors/outside/public_address.hpp"
#include "actors/outside/request_content.hpp"
#include "actors/users/authenticator.hpp"

#include <doctest/doctest.h>

namespace caucus::outside {

TEST_CASE("only ordinary addresses of the Internet are public") {
  for (const std::string text :
       {"1.0.0.0", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "172.15.255.255",
        "172.32.0.0", "198.20.0.0", "223.255.255.255", "2001:200::", "2a00::1", "64:ff9b::100:1"})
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
    *saved_text::decode("\xEF\xBB\xBF{ // comment\r\n\"pay\": {" + settings + "}}"), 1 << 20);
}

} // namespace

TEST_CASE("a wrong destination is refused with its line, and without its values") {
  for (const std::string settings :
       {"",
        R"("url": "HIDDEN")",
        R"("url": "https://a:HIDDEN@b")",
        R"("url": "https://a?HIDDEN")",
        R"("url": "http://a", "public": true)",
        R"("url": "HIDDEN\q")",
        R"("url": HIDDEN)",
        R"("HIDDEN": 1)",
        R"("public": true, "headers": {"Authorization": "HIDDEN-HIDDEN"})",
        R"("public": true, "headers": {"a": "HIDDEN\r\nb: c"})",
        R"("url": "http://a", "secret-headers": {"a": "HIDDEN"})",
        R"("public": true, "signing-keys": ["HIDDEN"])",
        R"("public": true, "concurrency": 0)",
        R"("public": true, "timeout-ms": 1.5)",
        R"("public": true, "answer-bytes-max": 262145)",
        R"("public": true, "idempotency": "HIDDEN")",
        R"("public": true, "idempotency": true)",
        R"("public": true, "idempotency": {"header": "HIDDEN"})",
        R"("public": true, "idempotency": {"lifetime-ms": 1})",
        R"("public": true, "idempotency": {"header": "Host", "lifetime-ms": 1})",
        R"("public": true, "idempotency": {"header": "a", "lifetime-ms": 1, "length-max": 8})",
        R"("public": true, "idempotency": "paypal", "headers": {"PayPal-Request-Id": "HIDDEN"})",
        R"("public": true, "body-format": "HIDDEN")",
        R"("public": true, "retry-statuses": [200])"}) {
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
  messaging::stored_request stored{.target = "/x", .headers = {{"authorization", "own"}}};
  const auto request = *make_request(*to, stored, 0);
  CHECK(request.url == "http://a/v1/x");
  CHECK(request.headers.at("authorization") == "Bearer very/secret");
  CHECK(judge_attempt(*to, {}, {403, R"(very/secret, very\/secret)"}, 0).body
        == "[secret], [secret]");
}

TEST_CASE("a key goes into the provider's header, and a long one is hashed") {
  const auto headers_for = [](const std::string& provider, const std::string& key) {
    messaging::stored_request stored{.method = "POST", .key = key};
    const auto to = parse_entry(R"("url": "http://a", "idempotency": )" + provider)->at("pay");
    return make_request(*to, stored, 0)->headers;
  };
  const std::string long_key(75, 'a');
  CHECK(headers_for(R"("Stripe")", long_key)
        == messaging::header_map{{"idempotency-key", long_key}});
  CHECK(headers_for(R"("paypal")", "a") == messaging::header_map{{"paypal-request-id", "a"}});
  CHECK(headers_for(R"("none")", "a").empty());
  CHECK(headers_for(R"({"header": "X-Key", "lifetime-ms": 5})", "a").at("x-key") == "a");
  // A call in doubt has to keep its key in later releases.
  CHECK(headers_for(R"("adyen")", long_key).at("idempotency-key")
        == "8af881bc88895bd9d8cea975a7d06dc0275d9db9d57f138216936b65e8b06489");
}

TEST_CASE(
  "a call in doubt isn't repeated with its key in another header or form, or at another URL") {
  const auto is_sent = [](const std::string& provider, std::optional<messaging::call_doubt> doubt,
                          size_t key_bytes) {
    const auto to =
      parse_entry(R"("url": "http://a", "idempotency": ")" + provider + '"')->at("pay");
    return check_attempt(*to,
                         {.progress = {2, 0, true},
                          .request = {.method = "POST", .key = std::string(key_bytes, 'a')},
                          .doubt = std::move(doubt)},
                         1)
      .ok();
  };
  CHECK(is_sent("adyen", {}, 64));
  CHECK_FALSE(is_sent("adyen", {}, 65));
  CHECK_FALSE(is_sent("paypal", {}, 1));
  CHECK_FALSE(is_sent("paypal", messaging::call_doubt{}, 1));
  CHECK(is_sent("paypal", messaging::call_doubt{.scheme = {"paypal-request-id", 38}}, 65));
  for (const std::string url : {"http://a", "http://b"}) {
    const auto before = parse_entry(R"("url": ")" + url + '"')->at("pay")->keys;
    CHECK(is_sent("stripe", messaging::call_doubt{.scheme = before}, 1) == (url == "http://a"));
  }
}

TEST_CASE("a POST in doubt doesn't become a webhook, and a webhook doesn't follow a new URL") {
  const std::string signing = R"(, "signing-keys": ["whsec_)" + std::string(32, 'a') + R"("])";
  const auto webhooks = parse_entry(R"("url": "http://a")" + signing)->at("pay");
  const auto is_sent_after = [&](const std::string& earlier_entry) {
    const messaging::call_doubt doubt{.scheme = parse_entry(earlier_entry)->at("pay")->keys};
    return check_attempt(*webhooks,
                         {.progress = {2, 0, true}, .request = {.method = "POST"}, .doubt = doubt},
                         1)
      .ok();
  };
  CHECK(is_sent_after(R"("url": "http://a")" + signing));
  CHECK_FALSE(is_sent_after(R"("url": "http://b")" + signing));
  CHECK_FALSE(is_sent_after(R"("url": "http://a", "idempotency": "stripe")"));
}

TEST_CASE("an attempt must be sent before its claim ends, and one in doubt before its key does") {
  using namespace std::chrono_literals;
  const auto to = parse_entry(R"("url": "http://a", "idempotency": "stripe")")->at("pay");
  attempt next{
    .progress = {2, 0, false}, .request = {.method = "POST"}, .claim_left_ns = 13'000'000'000};
  const auto check_at = [&](std::chrono::nanoseconds age) {
    return check_attempt(*to, next, age.count());
  };
  CHECK(*check_at(48h) == 13s);
  next.progress.is_in_doubt = true;
  CHECK(*check_at(1h) == 13s);
  CHECK(*check_at(21h + 36min - 1s) == 1s);
  CHECK_FALSE(check_at(21h + 36min));
}

TEST_CASE("a form has nested names, and keeps users' text in its field") {
  CHECK(*form_of_json(R"({"a": 1, "b": {"c&": "x=ü&y", "d": null}, "e": [{"f": true}, 2.50]})")
        == "a=1&b%5Bc%26%5D=x%3D%C3%BC%26y&e%5B0%5D%5Bf%5D=true&e%5B1%5D=2.50");
  CHECK_FALSE(form_of_json(R"({"notes": {"a][b": 1}})"));
  CHECK_FALSE(form_of_json("[1]"));
  std::string ones;
  for (int i = 0; i < 50'000; ++i)
    ones += "1,";
  CHECK(form_of_json("{\"" + std::string(100'000, 'a') + "\": [" + ones + "1]}").reason().what
        == "it would have more than 1 MiB");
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
  SUBCASE("a copy of a directory") { all.calls_held_at = 6; }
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
  users::authenticator limits{10};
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
