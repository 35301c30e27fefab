// What /metrics says, without a node around it; tests/e2e/metrics_test.py has whole ones.

#include "tests/support/served_pages.hpp"
#include "tests/support/speed.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace caucus::testing {

namespace {

using time_point = group_scanner::time_point;

/// Groups named g100000 and up; each has executed as many entries as its place says.
void fill(group_board& board, size_t groups) {
  for (size_t i = 0; i < groups; ++i)
    board.add("g" + std::to_string(100'000 + i))->executed = i;
}

size_t lines_in(const std::string& text) {
  return static_cast<size_t>(std::count(text.begin(), text.end(), '\n'));
}

} // namespace

TEST_CASE("label values may have any bytes, and stay one value of UTF-8") {
  metrics_writer x;
  x.begin("caucus_x", metrics_writer::kind::gauge, "X.");
  x.add({{"group", "a\"b\\c\nd"}, {"lack", "\xc3\xa9\xff\xed\xa0\x80\xe2\x82"}}, 7);
  CHECK(x.text()
        == "# HELP caucus_x X.\n# TYPE caucus_x gauge\n"
           "caucus_x{group=\"a\\\"b\\\\c\\nd\","
           "lack=\"\xc3\xa9\\\\xff\\\\xed\\\\xa0\\\\x80\\\\xe2\\\\x82\"} 7\n");
}

TEST_CASE("a histogram's buckets add up, with bounds in seconds") {
  duration_histogram measured;
  measured.observe(std::chrono::microseconds{250}, 2);
  measured.observe(std::chrono::milliseconds{3});
  measured.observe(std::chrono::minutes{1});
  metrics_writer x;
  x.write("caucus_x_seconds", "X.", measured);
  for (const char* line :
       {"# TYPE caucus_x_seconds histogram\n", "\ncaucus_x_seconds_bucket{le=\"0.0001\"} 0\n",
        "\ncaucus_x_seconds_bucket{le=\"0.00025\"} 2\n",
        "\ncaucus_x_seconds_bucket{le=\"0.005\"} 3\n", "\ncaucus_x_seconds_bucket{le=\"10\"} 3\n",
        "\ncaucus_x_seconds_bucket{le=\"+Inf\"} 4\n", "\ncaucus_x_seconds_sum 60.0035\n",
        "\ncaucus_x_seconds_count 4\n"}) {
    CAPTURE(line);
    CHECK(x.text().find(line) != std::string::npos);
  }
}

TEST_CASE("the busiest groups are those that did most lately") {
  group_board board;
  group_scanner scanner;
  fill(board, 2500);
  time_point now{std::chrono::hours{1}};
  auto told = scanner.scan(board, now);
  REQUIRE(told.busiest.size() == group_scanner::busiest_max);
  CHECK(told.busiest.front().name == "g102499");
  CHECK(told.busiest.front().executed == 2499);
  CHECK(told.busiest.back().name == "g102490");
  const auto late = board.add("late");
  for (int i = 0; i < 3; ++i) {
    late->executed += 1000;
    told = scanner.scan(board, now += std::chrono::minutes{1});
  }
  CHECK(told.busiest.front().name == "late");
  CHECK(told.busiest.front().executed == 3000);
}

TEST_CASE("a peer's lag is that of the group where it lacks most, and only leaders tell") {
  group_board board;
  group_scanner scanner;
  const auto add = [&board](const char* name, raft::role role, uint64_t peer, uint64_t lag) {
    const auto gauge = board.add(name);
    gauge->role = role;
    gauge->last_one = peer;
    gauge->lag = lag;
  };
  add("a", raft::role::leader, 1, 5);
  add("b", raft::role::leader, 1, 70);
  add("c", raft::role::leader, 3, 6);
  add("d", raft::role::follower, 3, 900);
  const auto told = scanner.scan(board, {});
  CHECK(told.lags == std::map<node_id, uint64_t>{{node_id{1}, 70}, {node_id{3}, 6}});
}

TEST_CASE("100,000 groups make no more lines than a few, and a scrape stays quick") {
  served_pages x;
  x.parts.routing->uncommitted = std::make_shared<budget>(1);
  x.parts.peers->known.set_places({{node_id{2}, {}}, {node_id{3}, {}}}, 0);
  for (const char* name : {"a", "b"})
    x.parts.reports->board.add(name)->executed = 1;
  x.parts.reports->unready.tell("a", unready_groups::lack::leader);
  const auto few = x.get("/metrics");
  CHECK(few.status == "200 OK");
  CHECK(few.has("Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n"));
  fill(x.parts.reports->board, 100'000);
  for (size_t i = 0; i < 100'000; ++i)
    x.parts.reports->unready.tell("g" + std::to_string(100'000 + i), unready_groups::lack::service);
  CHECK(x.get("/metrics").status == "200 OK");
  http_answer many;
  check_speed(duration_of([&] { many = x.get("/metrics"); }), std::chrono::milliseconds{250});
  CHECK(lines_in(many.body) <= lines_in(few.body) + 2 * group_scanner::busiest_max);
  CHECK(many.has("\ncaucus_groups_open 100002\n"));
  CHECK(many.has("\ncaucus_peer_connected{peer=\"3\"} 0\n"));
  CHECK_FALSE(many.has("peer=\"2\""));
  CHECK(many.has("\ncaucus_groups_unready{lack=\"leader\"} 1\n"));
  CHECK(many.has("\ncaucus_groups_unready{lack=\"service\"} 100000\n"));
}

TEST_CASE("a group that is well again is counted as such") {
  unready_groups x;
  using enum unready_groups::lack;
  x.tell("a", start);
  x.tell("a", leader);
  x.tell("b", leader);
  CHECK(x.look(0).by_lack == std::array<size_t, unready_groups::lacks>{0, 0, 2, 0, 0, 0});
  x.tell("a", nothing);
  x.tell("c", nothing);
  CHECK(x.look(0).by_lack == std::array<size_t, unready_groups::lacks>{0, 0, 1, 0, 0, 0});
}

} // namespace caucus::testing
