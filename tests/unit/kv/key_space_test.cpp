// Keys and their history, against a model that keeps a whole copy of every revision.

#include "apps/kv/store/key_space.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <map>

using namespace kv;

namespace {

using contents = std::map<std::string, record>;

/// Few keys, some of them the beginning of others, so that they are often replaced and deleted.
std::string some_key(caucus::rng& random) {
  static constexpr const char* keys[] = {"a", "aa", "ab", "b", "ba", "c", "\xff", "\xff\xff"};
  return keys[random.below(std::size(keys))];
}

interval some_interval(caucus::rng& random) {
  const std::string ends[] = {"", std::string(1, '\0'), some_key(random), some_key(random)};
  return interval_of(some_key(random), ends[random.below(std::size(ends))]);
}

contents all_of(const std::vector<record_ptr>& records) {
  contents all;
  for (const auto& x : records)
    all.emplace(x->key, *x);
  return all;
}

/// What the key space must be equal to.
struct model {
  contents now;
  std::map<int64_t, contents> revisions{{1, {}}};

  [[nodiscard]] int64_t revision() const { return revisions.rbegin()->first; }

  void put(const std::string& key, const std::string& value) {
    auto& x = now[key];
    x = {key, value, x.version == 0 ? revision() + 1 : x.created, revision() + 1, x.version + 1, 0};
  }
  static contents in(const interval& keys, const contents& all) {
    contents found;
    for (const auto& [key, x] : all)
      if (keys.contains(key))
        found.emplace(key, x);
    return found;
  }
};

/// A page is what sorting and cutting the whole range gives.
void check_page(const key_space& keys, caucus::rng& random) {
  const range_query whole{
    .key = some_key(random),
    .range_end = random.chance(50) ? some_key(random) : std::string(1, '\0'),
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
    REQUIRE(keys.range(page, bytes_of(expected.records) - 1).refused == fault::answer_too_large);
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
        const auto key = some_key(random);
        const auto value = std::to_string(random.below(100));
        const auto before = keys.put(key, value, 0);
        REQUIRE((before != nullptr) == expected.now.contains(key));
        expected.put(key, value);
        has_changed = true;
      } else {
        const auto which = some_interval(random);
        const auto gone = all_of(keys.erase(which));
        REQUIRE(gone == model::in(which, expected.now));
        for (const auto& [key, x] : gone)
          expected.now.erase(key);
        has_changed |= !gone.empty();
      }
      REQUIRE(keys.revision() == expected.revision() + (has_changed ? 1 : 0));
    }
    if (random.below(2) > 0) { // In the midst of a command, too.
      const auto which = some_interval(random);
      REQUIRE(all_of(keys.all_in(which)) == model::in(which, expected.now));
    }
    keys.commit(step);
    if (has_changed)
      expected.revisions[expected.revision() + 1] = expected.now;
    if (random.below(10) == 0) {
      const auto at =
        static_cast<int64_t>(random.below(static_cast<uint64_t>(expected.revision()) + 2));
      const auto is_new = at > keys.compacted();
      const auto answer = keys.compact(at);
      REQUIRE(answer
              == (!is_new                    ? fault::compacted
                  : at > expected.revision() ? fault::future_revision
                                             : fault::none));
    }
    if (random.below(10) == 0)
      keys.forget({.oldest_ms = random.below(3) > 0 ? 0 : step - 50});
    for (const auto& [revision, then] : expected.revisions) {
      const auto first = some_key(random);
      const auto answer =
        keys.range({.key = first, .range_end = std::string(1, '\0'), .revision = revision});
      if (revision < keys.compacted())
        REQUIRE(answer.refused == fault::compacted);
      else
        REQUIRE(all_of(answer.records) == model::in({first, std::nullopt}, then));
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
  CHECK(keys.compact(keys.revision()) == fault::none);
  while (keys.forget({})) {
  }
  CHECK(keys.changes().size() == 1); // The newest, for whoever watches from there.
}

TEST_CASE("the history is compacted by age and by size, a few revisions a call") {
  key_space keys;
  for (int i = 0; i < 100; ++i) {
    keys.put("key", std::string(100, 'x'), 0);
    keys.commit(i);
  }
  CHECK_FALSE(keys.forget({}));
  CHECK(keys.changes().size() == 100);
  CHECK(keys.forget({.oldest_ms = 50}));
  CHECK(keys.changes().size() == 84);
  while (keys.forget({.oldest_ms = 50})) {
  }
  CHECK(keys.changes().size() == 50);
  CHECK(keys.compacted() == 52); // 2 was made at 0 ms, 52 at 50.
  while (keys.forget({.bytes_max = 5000})) {
  }
  CHECK(keys.history_bytes() <= 5000);
  CHECK(keys.history_bytes() > 4000);
  while (keys.forget({.bytes_max = 0})) {
  }
  CHECK(keys.changes().size() == 1);
  CHECK(keys.range({.key = "key", .revision = keys.revision()}).count == 1);
}
