// What a watch tells of changes, and who sees which.

#include "apps/kv/etcd/write_answer.hpp"
#include "apps/kv/watch/watch.hpp"
#include "apps/kv/watch/watch_table.hpp"

#include <doctest/doctest.h>

using namespace kv;

namespace {

record_ptr make(const char* key, std::string value, int64_t revision) {
  return make_record({key, std::move(value), 2, revision, 1, 0});
}

std::vector<watch_request> read(const std::string& body) {
  std::string wrong;
  auto all = read_watch_requests(body, wrong);
  CHECK(wrong.empty());
  return all;
}

} // namespace

TEST_CASE("a body has as many requests as it has objects") {
  const auto all = read(R"({"create_request": {"watch_id": 7, "filters": ["NOPUT"]}}
    {"cancelRequest": {"watchId": "7"}}{"progress_request": {}} {} {"other": 1})");
  REQUIRE(all.size() == 3);
  const auto& wanted = std::get<watch_create>(all[0]);
  CHECK(wanted.id == 7);
  CHECK(wanted.keys.first == std::string(1, '\0'));
  CHECK_FALSE(wanted.sees_puts);
  CHECK(wanted.sees_deletes);
  CHECK(std::get<watch_cancel>(all[1]).id == 7);
  std::string wrong;
  CHECK(read_watch_requests(R"({"create_request": {"key": 1}})", wrong).size() == 1);
  CHECK(wrong == "field key: expected base64");
  wrong.clear();
  const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');
  static_cast<void>(read_watch_requests(R"({"create_request":{"filters":)" + deep + "}}", wrong));
  CHECK(wrong == "field filters: expected NOPUT or NODELETE");
}

TEST_CASE("a watch tells what it was asked for, from its revision on") {
  watch x{1, 3, {.keys = interval_of("a", ""), .sees_deletes = false, .wants_previous = true}, 6};
  CHECK_FALSE(x.add(5, {nullptr, make("a", "1", 5)}, {}, 7));
  CHECK_FALSE(x.add(6, {make("a", "1", 5), nullptr}, {}, 7));
  CHECK(x.add(7, {make("a", "1", 5), make("a", "2", 7)}, {}, 7));
  const auto parts = x.take_message();
  REQUIRE(parts.size() == 1);
  CHECK(write_line(parts[0])
        == R"({"result":{"header":{"revision":"7"},"watch_id":"3","events":[{"kv":{)"
           R"("key":"YQ==","create_revision":"2","mod_revision":"7","version":"1",)"
           R"("value":"Mg=="},"prev_kv":{)"
           R"("key":"YQ==","create_revision":"2","mod_revision":"5","version":"1",)"
           R"("value":"MQ=="}}]}})"
           "\n");
  CHECK_FALSE(x.has_message());
}

TEST_CASE("a large message comes in parts if the client takes them") {
  for (const bool takes : {true, false}) {
    watch x{1, 0, {.keys = interval_of("a", ""), .takes_fragments = takes}, 1};
    for (int64_t revision = 2; revision < 7; ++revision)
      x.add(revision, {nullptr, make("a", std::string(size_t{1} << 20, 'x'), revision)}, {}, 6);
    const auto parts = x.take_message();
    CHECK(parts.size() == (takes ? 3 : 1));
    for (const auto& part : parts)
      CHECK(write_line(part).ends_with("\"fragment\":true}}\n") == (&part != &parts.back()));
  }
}

TEST_CASE("a change finds the watches of its key and of the ranges around it") {
  watch_table<const char> table;
  const char a = 'a';
  const char b = 'b';
  const char all = '*';
  table.add(interval_of("a", ""), &a);
  table.add(interval_of("b", ""), &b);
  table.add(interval_of("a", "b"), &all);
  const auto who = [&](const std::string& key) {
    std::string found;
    table.for_each(key, [&](char x) { found += x; });
    return found;
  };
  CHECK(who("a") == "a*");
  CHECK(who("aa") == "*");
  CHECK(who("b") == "b");
  table.remove(interval_of("a", ""), &a);
  CHECK(who("a") == "*");
  CHECK(table.clear().size() == 2);
  CHECK(table.empty());
}
