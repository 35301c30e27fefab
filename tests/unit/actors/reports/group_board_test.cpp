#include "actors/reports/group_board.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace caucus;

TEST_CASE("the board shows groups in the order of their names, from any of them on") {
  group_board board;
  for (const char* name : {"c", "a", "b", "d"})
    board.add(name)->committed = static_cast<uint64_t>(*name);
  std::vector<std::string> seen;
  board.each_after("a", [&](const std::string& name, const group_gauge& x) {
    CHECK(x.committed == static_cast<uint64_t>(name[0]));
    seen.push_back(name);
    return seen.size() < 2;
  });
  CHECK(seen == std::vector<std::string>{"b", "c"});
  CHECK(board.size() == 4);
}

TEST_CASE("a replica that ends late doesn't take its successor from the board") {
  group_board board;
  const auto old = board.add("a");
  const auto now = board.add("a");
  board.remove("a", old);
  CHECK(board.find("a") == now);
  board.remove("a", now);
  CHECK(board.find("a") == nullptr);
}

TEST_CASE("the board counts each group that is led here once, until it ends") {
  group_board board;
  const auto a = board.add("a");
  const auto b = board.add("b");
  for (int twice = 0; twice < 2; ++twice) {
    board.count_led(*a, true);
    board.count_led(*b, true);
  }
  CHECK(board.led() == 2);
  board.count_led(*b, false);
  CHECK(board.led() == 1);
  board.remove("b", b);
  board.remove("a", a);
  CHECK(board.led() == 0);
}
