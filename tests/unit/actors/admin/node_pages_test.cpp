// The node's front page, and pages that a program mounts beside it.

#include "tests/support/lone_exchange.hpp"
#include "tests/support/served_pages.hpp"

#include <doctest/doctest.h>
#include <openssl/evp.h>

#include <future>
#include <thread>

namespace caucus::testing {

namespace {

http::request_handler say(const std::string& text) {
  return [text](const http::exchange_ptr& x) {
    x->answer({.type = "text/plain", .body = text + " " + x->asked().path});
  };
}

std::string sha256_of(const std::string& text) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_Digest(text.data(), text.size(), digest, &size, EVP_sha256(), nullptr);
  std::string encoded(2 * EVP_MAX_MD_SIZE, '\0');
  encoded.resize(static_cast<size_t>(EVP_EncodeBlock(
    reinterpret_cast<unsigned char*>(encoded.data()), digest, static_cast<int>(size))));
  return encoded;
}

} // namespace

TEST_CASE("the front page says what this is, and names from users stay text") {
  served_pages x;
  x.parts.node->options.cluster = "<script>alert('a & b')</script>";
  x.parts.reports->unready.tell("<b>\"shop\"</b>", unready_groups::lack::leader);
  REQUIRE(x.pages.mounted().add("/shop", say("shop")).ok());
  const auto page = x.get("/");
  CHECK(page.status == "200 OK");
  CHECK(page.has("Content-Type: text/html; charset=utf-8\r\n"));
  CHECK(page.has("X-Content-Type-Options: nosniff\r\n"));
  CHECK(page.has("<h1>Node 2 of &lt;script&gt;alert(&#39;a &amp; b&#39;)&lt;/script&gt;</h1>"));
  CHECK(page.has("group &#39;&lt;b&gt;&quot;shop&quot;&lt;/b&gt;&#39; has no leader"));
  CHECK(page.has("host2:7101"));
  CHECK(page.has("<a href=\"/shop\">/shop</a>"));
}

TEST_CASE("the front page's policy allows its own style and nothing else") {
  served_pages x;
  const auto page = x.get("/");
  const std::string begin = "<style>";
  const auto at = page.body.find(begin) + begin.size();
  const auto style = page.body.substr(at, page.body.find("</style>") - at);
  CHECK(page.has("Content-Security-Policy: default-src 'none'; style-src 'sha256-"
                 + sha256_of(style) + "'; "));
}

TEST_CASE("other paths and methods are refused in words") {
  served_pages x;
  CHECK(x.get("/shop").status == "404 Not Found");
  CHECK(x.get("/shop").has("The page / says what there is."));
  CHECK(x.get("/livez/more").status == "404 Not Found");
  const auto posted = x.get("/readyz", "POST");
  CHECK(posted.status == "405 Method Not Allowed");
  CHECK(posted.has("Allow: GET, HEAD\r\n"));
}

TEST_CASE("who is refused may only ask whether the node is well") {
  served_pages x;
  REQUIRE(x.pages.mounted().add("/shop", say("shop")).ok());
  for (const auto& [where, status] : std::vector<std::pair<std::string, unsigned>>{
         {"/livez", 200}, {"/readyz", 200}, {"/", 403}, {"/shop", 403}, {"/other", 403}}) {
    const auto path = where; // Clang can't capture a structured binding.
    CAPTURE(path);
    const auto asked = std::make_shared<lone_exchange>(http::request{
      .method = "GET", .path = path, .query = "", .body = "", .refusal = "show a certificate"});
    x.pages.serve(asked);
    CHECK(asked->told.status == status);
    CHECK(asked->told.body == (status == 200 ? "ok" : "show a certificate\n"));
  }
}

TEST_CASE("the longest mounted path wins, and ends at a slash") {
  served_pages x;
  auto& mounted = x.pages.mounted();
  REQUIRE(mounted.add("/shop", say("shop")).ok());
  REQUIRE(mounted.add("/shop/cart/", say("cart")).ok());
  REQUIRE(mounted.add("/shop-2", say("second")).ok());
  CHECK(x.get("/shop").body == "shop /shop");
  CHECK(x.get("/shop/?a=b").body == "shop /shop/");
  CHECK(x.get("/shop/carts").body == "shop /shop/carts");
  CHECK(x.get("/shop/cart/1", "PUT").body == "cart /shop/cart/1");
  CHECK(x.get("/shop-2").body == "second /shop-2");
  CHECK(x.get("/shopping").status == "404 Not Found");
  REQUIRE(mounted.remove("/shop/cart").ok());
  CHECK(x.get("/shop/cart").body == "shop /shop/cart");
}

TEST_CASE("a path that is taken, the node's, or not what clients send is refused") {
  mounted_pages mounted;
  REQUIRE(mounted.add("/shop", say("")).ok());
  for (const auto& [where, why] :
       std::vector<std::pair<std::string, std::string>>{{"/shop/", "has a handler there"},
                                                        {"/", "node's own"},
                                                        {"/readyz", "node's own"},
                                                        {"/livez/mine", "node's own"},
                                                        {"/metrics", "node's own"},
                                                        {"/v1/orders", "node's own"},
                                                        {"", "begins with a slash"},
                                                        {"shop", "begins with a slash"},
                                                        {"//", "as in /shop/v1"},
                                                        {"/a//b", "as in /shop/v1"},
                                                        {"/a/../b", "as in /shop/v1"},
                                                        {"/a b", "as in /shop/v1"}}) {
    const auto path = where; // Clang can't capture a structured binding.
    CAPTURE(path);
    const auto refused = mounted.add(path, say(""));
    REQUIRE_FALSE(refused.ok());
    CAPTURE(refused.reason().what);
    CHECK(refused.reason().what.find(why) != std::string::npos);
  }
  CHECK(mounted.remove("/other").reason().code == errc::not_found);
  mounted.close();
  CHECK(mounted.add("/late", say("")).reason().code == errc::stopping);
}

TEST_CASE("a handler that throws is an answer, and the server goes on") {
  served_pages x;
  REQUIRE(x.pages.mounted()
            .add("/text", [](const http::exchange_ptr&) { throw std::runtime_error{"no stock"}; })
            .ok());
  REQUIRE(x.pages.mounted().add("/number", [](const http::exchange_ptr&) { throw 5; }).ok());
  const auto told = x.get("/text");
  CHECK(told.status == "500 Internal Server Error");
  CHECK(told.body == "the handler failed: no stock\n");
  CHECK(x.get("/number").status == "500 Internal Server Error");
  CHECK(x.get("/livez").body == "ok");
}

TEST_CASE("whoever removes a handler waits until it isn't running, and then it is gone") {
  served_pages x;
  auto& mounted = x.pages.mounted();
  std::promise<void> begun;
  std::promise<void> may_end;
  std::atomic<bool> has_ended{false};
  const auto kept = std::make_shared<int>();
  REQUIRE(mounted
            .add("/slow",
                 [&, kept](const http::exchange_ptr& asked) {
                   begun.set_value();
                   may_end.get_future().wait();
                   has_ended = true;
                   asked->answer({.body = "done"});
                 })
            .ok());
  auto answer = std::async(std::launch::async, [&] { return x.get("/slow").body; });
  begun.get_future().wait();
  auto removed = std::async(std::launch::async, [&] {
    const bool is_removed = mounted.remove("/slow").ok();
    return is_removed && has_ended;
  });
  while (!mounted.paths().empty())
    std::this_thread::yield();
  may_end.set_value();
  CHECK(removed.get());
  CHECK(answer.get() == "done");
  CHECK(kept.use_count() == 1);
}

TEST_CASE("a program's handlers don't run at the same time, whichever port is asked") {
  mounted_pages mounted;
  std::atomic<int> running{0};
  std::atomic<int> met{0};
  const auto count = [&](const http::exchange_ptr&) {
    met += running++;
    std::this_thread::yield();
    --running;
  };
  REQUIRE(mounted.add("/a", count).ok());
  REQUIRE(mounted.add("/b", count).ok());
  const auto ask_often = [&](const std::string& path) {
    const auto x = std::make_shared<lone_exchange>(http::request{.method = "GET", .path = path});
    for (int i = 0; i < 2'000; ++i)
      mounted.serve(x);
  };
  auto other = std::async(std::launch::async, ask_often, "/a");
  ask_often("/b");
  other.get();
  CHECK(met == 0);
}

TEST_CASE("a handler can remove itself") {
  served_pages x;
  auto& mounted = x.pages.mounted();
  REQUIRE(mounted
            .add("/once",
                 [&, text = std::string(100, 'x')](const http::exchange_ptr& asked) {
                   CHECK(mounted.remove("/once").ok());
                   asked->answer({.body = text});
                 })
            .ok());
  CHECK(x.get("/once").body == std::string(100, 'x'));
  CHECK(x.get("/once").status == "404 Not Found");
}

} // namespace caucus::testing
