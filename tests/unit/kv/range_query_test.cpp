#include "apps/kv/store/key_space.hpp"

#include <doctest/doctest.h>

using namespace kv;

namespace {

/// Makes the revisions 2 to 6 with the puts c=3, a=1, b=2, b=2 and d=1.
key_space five_puts() {
  key_space keys;
  for (const auto& [key, value] :
       {std::pair{"c", "3"}, {"a", "1"}, {"b", "2"}, {"b", "2"}, {"d", "1"}}) {
    keys.put(key, value, 0);
    keys.commit(0);
  }
  return keys;
}

std::string keys_of(const range_answer& answer) {
  std::string keys;
  for (const auto& entry : answer.records)
    keys += entry->key;
  return keys;
}

range_query everything() { return {.key = "a", .range_end = std::string(1, '\0')}; }

} // namespace

TEST_CASE("a range comes by its keys, or by what is asked for") {
  const auto keys = five_puts();
  auto query = everything();
  CHECK(keys_of(keys.range(query)) == "abcd");
  query.order = sort_order::descend;
  CHECK(keys_of(keys.range(query)) == "dcba");
  query.target = sort_target::value;
  CHECK(keys_of(keys.range(query)) == "cbad"); // Equal values stay in key order.
  query.order = sort_order::none;
  CHECK(keys_of(keys.range(query)) == "adbc");
  query.target = sort_target::modified;
  CHECK(keys_of(keys.range(query)) == "cabd");
  query.target = sort_target::version;
  CHECK(keys_of(keys.range(query)) == "acdb");
}

TEST_CASE("bounds come before the limit, and the count ignores both") {
  const auto keys = five_puts();
  auto query = everything();
  query.modified_min = 3;
  query.limit = 2;
  auto answer = keys.range(query);
  CHECK(keys_of(answer) == "ab");
  CHECK(answer.has_more);
  CHECK(answer.count == 4);
  query.modified_max = 5;
  answer = keys.range(query);
  CHECK(keys_of(answer) == "ab");
  CHECK_FALSE(answer.has_more);
  query.count_only = true;
  answer = keys.range(query);
  CHECK(answer.records.empty());
  CHECK(answer.count == 4);
}

TEST_CASE("keys without their values have all else") {
  const auto keys = five_puts();
  const auto answer = keys.range({.key = "b", .keys_only = true});
  REQUIRE(answer.records.size() == 1);
  CHECK(*answer.records[0] == record{"b", "", 4, 5, 2, 0});
}
