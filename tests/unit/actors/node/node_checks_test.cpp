// /livez and /readyz: whom a node's port tells what.

#include "tests/support/served_pages.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

using lack = unready_groups::lack;

TEST_CASE("a node that is well says ok, and to HEAD only how long that is") {
  served_pages x;
  for (const auto* path : {"/livez", "/readyz"}) {
    const auto told = x.get(path);
    CHECK(told.status == "200 OK");
    CHECK(told.body == "ok");
    CHECK(told.has("Content-Type: text/plain; charset=utf-8\r\n"));
    CHECK(told.has("Cache-Control: no-store\r\n"));
    const auto head = x.get(path, "HEAD");
    CHECK(head.status == "200 OK");
    CHECK(head.has("Content-Length: 2\r\n"));
    CHECK(head.body.empty());
  }
}

TEST_CASE("a node is restarted only if it has failed, and not asked while it can't serve") {
  served_pages x;
  std::string why;
  bool lives = true;
  SUBCASE("failed") {
    x.health = {.healthy = false, .reason = "the log can't be written"};
    why = "the node has failed: the log can't be written\n";
    lives = false;
  }
  SUBCASE("its disk is full") {
    x.health.trouble = "the disk is full";
    why = "the disk is full\n";
  }
  SUBCASE("stopping") {
    x.parts.reports->led.begin(0);
    why = "the node is stopping\n";
  }
  SUBCASE("a group has no leader") {
    x.parts.reports->unready.tell("shop", lack::leader);
    why = "group 'shop' has no leader\n";
  }
  SUBCASE("two reasons") {
    x.health.trouble = "the disk is full";
    x.parts.reports->unready.tell("shop", lack::majority);
    why = "the disk is full\ngroup 'shop' can't reach a majority of its members\n";
  }
  CHECK(x.get("/livez").status == (lives ? "200 OK" : "503 Service Unavailable"));
  CHECK(x.get("/livez").body == (lives ? "ok" : why));
  CHECK(x.get("/readyz").status == "503 Service Unavailable");
  CHECK(x.get("/readyz").body == why);
}

TEST_CASE("a verbose answer has a line for each check, and a check can be left out") {
  served_pages x;
  CHECK(x.get("/livez?verbose").body == "[+]node ok\nlivez check passed\n");
  x.parts.reports->unready.tell("shop", lack::start);
  CHECK(x.get("/readyz?verbose").body
        == "[+]node ok\n[+]shutdown ok\n[+]resources ok\n"
           "[-]groups failed: group 'shop' isn't open yet, or couldn't be opened\n"
           "readyz check failed\n");
  const auto without = x.get("/readyz?verbose&exclude=groups");
  CHECK(without.status == "200 OK");
  CHECK(without.has("[+]groups excluded: ok\nreadyz check passed\n"));
  CHECK(x.get("/readyz?exclude=groups").body == "ok");
}

TEST_CASE("of thousands of groups without a leader some are named") {
  served_pages x;
  for (int i = 1000; i < 6000; ++i)
    x.parts.reports->unready.tell("g" + std::to_string(i), lack::leader);
  const auto told = x.get("/readyz").body;
  CHECK(told.starts_with("group 'g1000' has no leader; group 'g1001' has no leader; "));
  CHECK(told.ends_with("group 'g1007' has no leader; 4992 more groups aren't ready\n"));
  for (int i = 1000; i < 6000; ++i)
    x.parts.reports->unready.tell("g" + std::to_string(i), lack::nothing);
  CHECK(x.get("/readyz").body == "ok");
}

TEST_CASE("a group's name can't pretend to be another line") {
  served_pages x;
  x.parts.reports->unready.tell("a\n[+]all ok", lack::service);
  CHECK(x.get("/readyz").body == "group 'a [+]all ok' is out of service on this node\n");
}

} // namespace caucus::testing
