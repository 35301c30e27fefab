// Compares the key space with a model that keeps a full copy of every revision.

#include "apps/kv/store/key_space.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <map>

using namespace kv;

namespace {

using contents = std::map<std::string, record>;

/// Draws from few keys, so that they are often replaced and deleted. Some are prefixes of others.
std::string random_key(caucus::rng& random) {
  static constexpr const char* keys[] = {"a", "aa", "ab", "b", "ba", "c", "\xff", "\xff\xff"};
  return keys[random.below(std::size(keys))];
}

interval random_interval(caucus::rng& random) {
  const std::string ends[] = {"", std::string(1, '\0'), random_key(random), random_key(random)};
  return interval_of(random_key(random), ends[random.below(std::size(ends))]);
}

contents to_contents(const std::vector<record_ptr>& records) {
  contents result;
  for (const auto& entry : records)
    result.emplace(entry->key, *entry);
  return result;
}

/// The expected contents of the key space.
struct model {
  contents current;
  std::map<int64_t, contents> revisions{{1, {}}};

  [[nodiscard]] int64_t revision() const { return revisions.rbegin()->first; }

  void put(const std::string& key, const std::string& value) {
    auto& entry = current[key];
    entry = {key,
             value,
             entry.version == 0 ? revision() + 1 : entry.created,
             revision() + 1,
             entry.version + 1,
             0};
  }
  static contents filter(const interval& keys, const contents& records) {
    contents found;
    for (const auto& [key, entry] : records)
      if (keys.contains(key))
        found.emplace(key, entry);
    return found;
  }
};

/// Checks that a page equals the result of sorting and truncating the whole range.
void check_page(const key_space& keys, caucus::rng& random) {
  const range_query whole{
    .key = random_key(random),
    .range_end = random.chance(50) ? random_key(random) : std::string(1, '\0'),
    .revision =
      std::max(keys.compacted(), keys.revision() - static_cast<int64_t>(random.below(8)))};
  auto page = whole;
  page.limit = static_cast<int64_t>(random.below(4));
  page.order = static_cast<sort_order>(random.below(3));
  page.target = random.chance(50) ? sort_target::key : sort_target::value;
  page.count_only = random.chance(20);
  page.modified_min = random.chance(20) ? whole.revision - 5 : 0;
  const auto expected = select(page, keys.range(whole).records);
  const auto found = keys.range(page, bytes_of(expected.records));
  REQUIRE(found.records == expected.records);
  REQUIRE(found.count == expected.count);
  REQUIRE(found.has_more == expected.has_more);
  if (!expected.records.empty())
    REQUIRE(keys.range(page, bytes_of(expected.records) - 1).error
            == store_error::answer_too_large);
}

void run(uint64_t seed) {
  CAPTURE(seed);
  caucus::rng random{seed};
  key_space keys;
  model expected;
  for (int step = 0; step < 200; ++step) {
    bool has_changed = false;
    for (auto left = 1 + random.below(3); left > 0; --left) {
      if (random.below(3) > 0) {
        const auto key = random_key(random);
        const auto value = std::to_string(random.below(100));
        const auto before = keys.put(key, value, 0);
        REQUIRE((before != nullptr) == expected.current.contains(key));
        expected.put(key, value);
        has_changed = true;
      } else {
        const auto range = random_interval(random);
        const auto deleted = to_contents(keys.erase(range));
        REQUIRE(deleted == model::filter(range, expected.current));
        for (const auto& [key, entry] : deleted)
          expected.current.erase(key);
        has_changed |= !deleted.empty();
      }
      REQUIRE(keys.revision() == expected.revision() + (has_changed ? 1 : 0));
    }
    if (random.below(2) > 0) { // Reads must also see uncommitted changes.
      const auto range = random_interval(random);
      REQUIRE(to_contents(keys.records_in(range)) == model::filter(range, expected.current));
    }
    keys.commit(step);
    if (has_changed)
      expected.revisions[expected.revision() + 1] = expected.current;
    if (random.below(10) == 0) {
      const auto target =
        static_cast<int64_t>(random.below(static_cast<uint64_t>(expected.revision()) + 2));
      const auto is_new = target > keys.compacted();
      const auto answer = keys.compact(target);
      REQUIRE(answer
              == (!is_new                        ? store_error::compacted
                  : target > expected.revision() ? store_error::future_revision
                                                 : store_error::none));
    }
    if (random.below(10) == 0)
      keys.prune_history({.oldest_ms = random.below(3) > 0 ? 0 : step - 50});
    for (const auto& [revision, past] : expected.revisions) {
      const auto first = random_key(random);
      const auto answer =
        keys.range({.key = first, .range_end = std::string(1, '\0'), .revision = revision});
      if (revision < keys.compacted())
        REQUIRE(answer.error == store_error::compacted);
      else
        REQUIRE(to_contents(answer.records) == model::filter({first, std::nullopt}, past));
    }
    check_page(keys, random);
  }
}

} // namespace

TEST_CASE("each revision can be read until it is compacted, like a copy of that time") {
  for (uint64_t seed = 1; seed <= 100; ++seed)
    run(seed);
}

TEST_CASE("an empty store has taken as much memory as it has given back") {
  key_space keys;
  for (int i = 0; i < 100; ++i) {
    keys.put("key " + std::to_string(i % 10), std::string(100, 'x'), 0);
    keys.commit(i);
  }
  CHECK(keys.bytes() > 1000);
  CHECK(keys.history_bytes() > 9000);
  keys.erase({"", std::nullopt});
  keys.commit(100);
  CHECK(keys.bytes() == 0);
  CHECK(keys.compact(keys.revision()) == store_error::none);
  while (keys.prune_history({})) {
  }
  CHECK(keys.changes().size() == 1); // The newest revision is kept for watches that start there.
}

TEST_CASE("the history is compacted by age and by size, a few revisions a call") {
  key_space keys;
  for (int i = 0; i < 100; ++i) {
    keys.put("key", std::string(100, 'x'), 0);
    keys.commit(i);
  }
  CHECK_FALSE(keys.prune_history({}));
  CHECK(keys.changes().size() == 100);
  CHECK(keys.prune_history({.oldest_ms = 50}));
  CHECK(keys.changes().size() == 84);
  while (keys.prune_history({.oldest_ms = 50})) {
  }
  CHECK(keys.changes().size() == 50);
  CHECK(keys.compacted() == 52); // Revision 2 was made at 0 ms, and revision 52 at 50 ms.
  while (keys.prune_history({.bytes_max = 5000})) {
  }
  CHECK(keys.history_bytes() <= 5000);
  CHECK(keys.history_bytes() > 4000);
  while (keys.prune_history({.bytes_max = 0})) {
  }
  CHECK(keys.changes().size() == 1);
  CHECK(keys.range({.key = "key", .revision = keys.revision()}).count == 1);
}
