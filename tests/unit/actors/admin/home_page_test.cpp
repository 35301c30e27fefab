// The page that the files of actors/admin/console make. tests/e2e/page_test.py shows what it does.

#include "actors/admin/console/home_page.hpp"

#include <doctest/doctest.h>
#include <openssl/evp.h>

#include <array>

namespace caucus::testing {

namespace {

/// What a browser takes the hash of.
std::string text_between(const std::string& page, const std::string& begin,
                         const std::string& end) {
  const auto at = page.find(begin) + begin.size();
  return page.substr(at, page.find(end, at) - at);
}

std::string hash_in_policy(const std::string& text) {
  std::array<unsigned char, 32> digest{};
  EVP_Digest(text.data(), text.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
  std::array<unsigned char, 45> encoded{};
  const auto size = EVP_EncodeBlock(encoded.data(), digest.data(), digest.size());
  return "'sha256-" + std::string{encoded.begin(), encoded.begin() + size} + "'";
}

home_page page_of(const std::string& cluster) {
  node_report now;
  now.node = node_id{1};
  now.cluster = cluster;
  now.health.state = "ready";
  return {.report = std::move(now)};
}

} // namespace

TEST_CASE("the front page's policy allows its own script, and questions to its own node") {
  const auto page = page_of("demo").answer();
  REQUIRE(page.headers.size() == 1);
  const auto& policy = page.headers[0].second;
  const auto allows = [&](const std::string& what) {
    return policy.find("; " + what + ";") != std::string::npos;
  };
  const auto script = text_between(page.body, "<script>", "</script>");
  CHECK(script.find("/v1/status") != std::string::npos);
  CHECK(allows("script-src " + hash_in_policy(script)));
  CHECK(allows("style-src " + hash_in_policy(text_between(page.body, "<style>", "</style>"))));
  CHECK(allows("connect-src 'self'"));
}

TEST_CASE("the front page has no place left unfilled, and fills none that a value names") {
  CHECK(page_of("demo").answer().body.find("{{") == std::string::npos);
  const auto page = page_of("{{address}} of {{nothing}}").answer();
  CHECK(page.body.find("<h1>Node 1 of {{address}} of {{nothing}}</h1>") != std::string::npos);
}

TEST_CASE("browsers without a script see how each node was") {
  auto page = page_of("demo");
  page.report.nodes[node_id{2}] = {.address = "host2:7101", .is_connected = true};
  page.report.nodes[node_id{3}] = {.address = "host3:7101",
                                   .health = {"silent", {"<b>refused</b>", "b"}}};
  const auto told = text_between(page.answer().body, "<noscript>", "</noscript>");
  CHECK(told.find("<li>Node 2 at host2:7101: connected</li>") != std::string::npos);
  CHECK(told.find("<li>Node 3 at host3:7101: &lt;b&gt;refused&lt;/b&gt;; b</li>")
        != std::string::npos);
}

} // namespace caucus::testing
