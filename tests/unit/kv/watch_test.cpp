// What a watch tells of changes, and who sees which.

#include "apps/kv/etcd/write_answer.hpp"
#include "apps/kv/watch/watch.hpp"
#include "apps/kv/watch/watch_table.hpp"

#include "base/rng.hpp"

#include <doctest/doctest.h>

#include <set>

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
  const watch x{
    1, 3, {.keys = interval_of("a", ""), .sees_deletes = false, .wants_previous = true}, 6};
  watch_messages messages{x, {}};
  messages.add(5, {{nullptr, make("a", "1", 5)}});
  messages.add(6, {{make("a", "1", 5), nullptr}, {nullptr, make("b", "1", 6)}});
  messages.add(7, {{make("a", "1", 5), make("a", "2", 7)}});
  const auto parts = messages.take(7);
  REQUIRE(parts.size() == 1);
  CHECK(write_line(parts[0])
        == R"({"result":{"header":{"revision":"7"},"watch_id":"3","events":[{"kv":{)"
           R"("key":"YQ==","create_revision":"2","mod_revision":"7","version":"1",)"
           R"("value":"Mg=="},"prev_kv":{)"
           R"("key":"YQ==","create_revision":"2","mod_revision":"5","version":"1",)"
           R"("value":"MQ=="}}]}})"
           "\n");
}

TEST_CASE("large changes are divided between revisions, and within one if the client takes that") {
  const auto put = [](const char* key, int64_t revision) {
    return change{nullptr, make(key, std::string(size_t{1} << 20, 'x'), revision)};
  };
  for (const bool takes : {true, false}) {
    const watch x{1, 0, {.keys = interval_of("a", "c"), .takes_fragments = takes}, 1};
    watch_messages messages{x, {}};
    messages.add(2, {put("a", 2)});
    messages.add(3, {put("a", 3), put("b", 3)});
    messages.add(4, {put("a", 4)});
    std::string told;
    for (const auto& part : messages.take(9))
      told += std::to_string(part.revision) + (part.is_fragment ? "+" : " ");
    CHECK(told == (takes ? "2 3+3 9 " : "2 3 9 "));
  }
}

TEST_CASE("a change finds the watches of its key and of the ranges around it") {
  caucus::rng random{1};
  const auto some_key = [&] {
    std::string key;
    for (auto left = 1 + random.below(3); left > 0; --left)
      key += std::string_view{"\0ab\xff", 4}[random.below(4)];
    return key;
  };
  std::vector<interval> ranges(300);
  watch_table<const interval> table;
  for (auto& x : ranges) {
    x = interval_of(some_key(), random.chance(30) ? "" : some_key());
    table.add(x, &x);
  }
  for (size_t removed = 0; removed < ranges.size(); ++removed) {
    const auto key = some_key();
    std::multiset<const interval*> found;
    table.for_each(key, [&](const interval& x) { found.insert(&x); });
    std::multiset<const interval*> expected;
    for (auto i = removed; i < ranges.size(); ++i)
      if (ranges[i].contains(key))
        expected.insert(&ranges[i]);
    REQUIRE(found == expected);
    table.remove(ranges[removed], &ranges[removed]);
  }
  CHECK(table.empty());
}
