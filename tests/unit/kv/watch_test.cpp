// Tests which messages a watch makes of changes, and which watches a change matches.

#include "apps/kv/grpc/json_mapping.hpp"
#include "apps/kv/grpc/to_wire.hpp"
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

} // namespace

TEST_CASE("a watch tells what it was asked for, from its revision on") {
  const watch watcher{
    1, 3, {.keys = interval_of("a", ""), .wants_deletes = false, .wants_previous = true}, 6};
  watch_messages messages{watcher, {}};
  messages.add(5, {{nullptr, make("a", "1", 5)}});
  messages.add(6, {{make("a", "1", 5), nullptr}, {nullptr, make("b", "1", 6)}});
  messages.add(7, {{make("a", "1", 5), make("a", "2", 7)}});
  const auto parts = messages.take(7);
  REQUIRE(parts.size() == 1);
  std::string text;
  append_as_json(text, to_wire(parts[0]), *wire::WatchResponse::descriptor());
  CHECK(text
        == R"({"header":{"revision":"7"},"watch_id":"3","events":[{"kv":{)"
           R"("key":"YQ==","create_revision":"2","mod_revision":"7","version":"1",)"
           R"("value":"Mg=="},"prev_kv":{)"
           R"("key":"YQ==","create_revision":"2","mod_revision":"5","version":"1",)"
           R"("value":"MQ=="}}]})");
}

TEST_CASE("a deletion has no previous value if etcd had compacted that before an import") {
  const watch watcher{1, 3, {.keys = interval_of("a", ""), .wants_previous = true}, 6};
  watch_messages messages{watcher, {}};
  messages.add(6, {{make_record({.key = "a"}), nullptr}});
  const auto event = messages.take(6).at(0).events.at(0);
  CHECK(event.is_delete);
  CHECK_FALSE(event.previous);
}

TEST_CASE("large changes are divided between revisions, and within one if the client takes that") {
  const auto put = [](const char* key, int64_t revision) {
    return change{nullptr, make(key, std::string(size_t{1} << 20, 'x'), revision)};
  };
  for (const bool is_fragmented : {true, false}) {
    const watch watcher{
      1, 0, {.keys = interval_of("a", "c"), .allows_fragments = is_fragmented}, 1};
    watch_messages messages{watcher, {}};
    messages.add(2, {put("a", 2)});
    messages.add(3, {put("a", 3), put("b", 3)});
    messages.add(4, {put("a", 4)});
    std::string summary;
    for (const auto& part : messages.take(9))
      summary += std::to_string(part.revision) + (part.is_fragment ? "+" : " ");
    CHECK(summary == (is_fragmented ? "2 3+3 9 " : "2 3 9 "));
  }
}

TEST_CASE("a change finds the watches of its key and of the ranges around it") {
  caucus::rng random{1};
  const auto random_key = [&] {
    std::string key;
    for (auto left = 1 + random.below(3); left > 0; --left)
      key += std::string_view{"\0ab\xff", 4}[random.below(4)];
    return key;
  };
  std::vector<interval> ranges(300);
  watch_table<const interval> table;
  for (auto& range : ranges) {
    range = interval_of(random_key(), random.chance(30) ? "" : random_key());
    table.add(range, &range);
  }
  for (size_t removed = 0; removed < ranges.size(); ++removed) {
    const auto key = random_key();
    std::multiset<const interval*> found;
    table.for_each(key, [&](const interval& range) { found.insert(&range); });
    std::multiset<const interval*> expected;
    for (auto i = removed; i < ranges.size(); ++i)
      if (ranges[i].contains(key))
        expected.insert(&ranges[i]);
    REQUIRE(found == expected);
    table.remove(ranges[removed], &ranges[removed]);
  }
  CHECK(table.empty());
}
