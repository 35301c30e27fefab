#include "actors/admin/http/cross_site.hpp"

#include <doctest/doctest.h>

#include <map>

namespace caucus::testing {

namespace {

/// A request that only has headers.
class bare_request final : public http::exchange {
public:
  bare_request(std::string method, std::map<std::string, std::string, std::less<>> headers)
    : headers_{std::move(headers)} {
    asked_.method = std::move(method);
  }

  [[nodiscard]] const http::request& asked() const noexcept override { return asked_; }
  [[nodiscard]] std::string_view header(std::string_view name) const override {
    const auto found = headers_.find(name);
    return found == headers_.end() ? std::string_view{} : found->second;
  }
  void answer(http::response) override {}
  size_t write(std::string) override { return 0; }
  void end() override {}
  void on_progress(std::function<void()>) override {}
  [[nodiscard]] bool is_over() const noexcept override { return false; }

private:
  http::request asked_;
  std::map<std::string, std::string, std::less<>> headers_;
};

bool is_let_in(std::map<std::string, std::string, std::less<>> headers) {
  headers.emplace("Host", "node1:7101");
  return cross_site_refusal(bare_request{"POST", std::move(headers)}, {}).empty();
}

/// What a browser without HTTPS is told whose page is at this host. Node 1 is at
/// node1.shop.example.
std::string why_not_at(const std::string& host, const std::string& method = "POST") {
  node_options node;
  node.members.emplace(node_id{1}, endpoint{"node1.shop.example", 7101});
  node.admin = endpoint{"admin.shop.example", 7200};
  std::map<std::string, std::string, std::less<>> headers{{"Host", host},
                                                          {"Accept-Encoding", "gzip, deflate"}};
  if (method == "POST")
    headers.emplace("Origin", "http://" + host);
  return cross_site_refusal(bare_request{method, std::move(headers)}, node);
}

} // namespace

TEST_CASE("programs and the node's own page may change something") {
  CHECK(is_let_in({}));
  CHECK(is_let_in({{"Origin", "http://node1:7101"}}));
  CHECK(is_let_in({{"Origin", "https://NODE1:7101"}, {"Sec-Fetch-Site", "same-origin"}}));
  CHECK(is_let_in({{"Sec-Fetch-Site", "none"}}));
}

TEST_CASE("pages of other sites, and those without an origin, may not") {
  for (const auto* origin :
       {"http://other:7101", "http://node1", "http://node1:71010", "http://node1:7101.other",
        "null", "node1:7101", "http://", "http://node1:7101@other"})
    CHECK_FALSE(is_let_in({{"Origin", origin}}));
  CHECK_FALSE(is_let_in({{"Sec-Fetch-Site", "cross-site"}}));
  CHECK_FALSE(is_let_in({{"Origin", "http://node1:7101"}, {"Sec-Fetch-Site", "same-site"}}));
}

TEST_CASE("a page can't let a name of its own point at the node and then change it") {
  for (const auto* method : {"POST", "GET"}) {
    for (const auto* own :
         {"node1:7101", "10.0.0.1:7101", "10.0.0.1", "[fe80::1]:7101", "[::1]",
          "Node1.Shop.Example:80", "admin.shop.example:7200", "caucus.default.svc:7101",
          "caucus-0.caucus.default.svc.cluster.local:7101", "node1.zone.c.project.internal:7101"})
      CHECK_MESSAGE(why_not_at(own, method).empty(), std::string{own});
    for (const auto* other : {"evil.example:7101", "evil.example", "node2.shop.example:7101",
                              "10.0.0.1.evil.example", "evil.example.", "local.evil.example"})
      CHECK_MESSAGE(!why_not_at(other, method).empty(), std::string{other});
  }
  CHECK(why_not_at("caucus.shop.example")
        == "another site's page can pretend to be at caucus.shop.example: in a browser, use HTTPS "
           "or the node's address in --members; or use the program 'caucus'");
}

TEST_CASE("programs, and browsers with HTTPS, reach a node by any name") {
  const auto is_let_in_by = [](const std::string& method,
                               std::map<std::string, std::string, std::less<>> headers) {
    headers.emplace("Host", "caucus.shop.example");
    return cross_site_refusal(bare_request{method, std::move(headers)}, {}).empty();
  };
  CHECK(is_let_in_by("GET", {})); // curl
  CHECK(is_let_in_by("POST", {{"Accept-Encoding", "gzip, deflate"}}));
  CHECK(is_let_in_by("GET", {{"Accept-Encoding", "identity"}})); // wget
  CHECK_FALSE(is_let_in_by("GET", {{"Accept-Encoding", "identity"}, {"Range", "bytes=0-"}}));
  CHECK(is_let_in_by("GET", {{"Accept-Encoding", "gzip"}, {"Sec-Fetch-Site", "none"}}));
  CHECK(is_let_in_by(
    "POST", {{"Origin", "https://caucus.shop.example"}, {"Sec-Fetch-Site", "same-origin"}}));
}

} // namespace caucus::testing
