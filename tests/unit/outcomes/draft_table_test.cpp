#include "actors/records/draft_table.hpp"
#include "persistence/database/memory_database.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/unit/outcomes/random_bytes.hpp"

#include <doctest/doctest.h>

namespace outcomes_test {

using namespace caucus;

namespace {

using record_map = std::map<std::string, std::string>;
using record_vector = std::vector<std::pair<std::string, std::string>>;
using stored_value = records::record_store::value;

stored_value value_in(const record_map& records, const std::string& key) {
  return records.contains(key) ? stored_value{records.at(key)} : std::nullopt;
}

void set_in(record_map& records, const std::string& key, const stored_value& value) {
  if (value)
    records[key] = *value;
  else
    records.erase(key);
}

/// What `scan` shows to a visitor that stops after so many records.
record_vector scanned(const auto& scan, size_t limit) {
  record_vector seen;
  scan([&](std::string_view key, std::string_view value) {
    seen.emplace_back(key, value);
    return seen.size() < limit;
  });
  return seen;
}

record_vector records_between(const record_map& all, const std::string& from,
                              const std::string& end, size_t limit) {
  record_vector found;
  for (auto x = all.lower_bound(from); x != all.end() && x->first < end && found.size() < limit;
       ++x)
    found.emplace_back(*x);
  return found;
}

/// Builds its own copy of what it is shown.
struct map_observer final : records::write_observer {
  void on_record(std::string_view key, const stored_value& before,
                 const stored_value& after) override {
    const std::string name{key};
    REQUIRE(before == (records::is_derived(key) ? std::nullopt : value_in(records, name)));
    set_in(records, name, after);
  }
  void on_head(char id, std::string_view content) override { heads[id] = content; }

  record_map records;
  std::map<char, std::string> heads;
};

/// A draft over a table, to which the writes of its commands are copied later.
struct drafted_table {
  drafted_table() { draft.begin_command(1); }

  void set(const std::string& key, const stored_value& value) {
    draft.replace(key, draft.find(key), value);
  }
  void end_command() {
    uncopied.emplace_back(draft.writes().bytes());
    draft.begin_command(copied + uncopied.size() + 1);
  }
  [[nodiscard]] bool copy_next() {
    const bool has_fitted = records::copy_writes(uncopied.front(), committed, observer);
    uncopied.pop_front();
    draft.forget_up_to(++copied);
    return has_fitted;
  }

  testing::memory_disk disk;
  std::shared_ptr<persistence::directory> directory = *disk.open();
  records::record_table committed{
    std::make_shared<record_space>(persistence::make_memory_database(directory), 4096)};
  records::draft_table draft{committed};
  map_observer observer;
  std::deque<std::string> uncopied;
  uint64_t copied = 0;
};

/// Its key space is unordered, derived, or ordered.
std::string any_record_key(rng& random) {
  const char space = "art"[random.below(3)];
  return space + std::to_string(random.below(40));
}

void write_any_record(rng& random, drafted_table& into, record_map& model) {
  const auto key = any_record_key(random);
  const auto similar_key = records::is_derived(key) ? any_record_key(random) : key;
  auto value = value_in(model, similar_key);
  if (random.chance(30))
    value.reset();
  else if (!value || random.chance(30))
    value = random_bytes(random, random.chance(50) ? random.below(3) : random.below(600));
  else if (random.chance(80))
    value->insert(random.below(value->size() + 1), "x");
  if (records::is_derived(key))
    into.draft.set_derived(key, value, similar_key);
  else
    into.set(key, value);
  set_in(model, key, value);
}

void compare_any_reads(rng& random, const records::record_store& table, const record_map& model) {
  const auto from = any_record_key(random);
  const auto end = std::max(from, any_record_key(random));
  const auto prefix = any_record_key(random).substr(0, 1 + random.below(2));
  const auto limit = 1 + random.below(30);
  REQUIRE(table.find(from) == value_in(model, from));
  REQUIRE(scanned([&](const auto& visit) { table.scan_range(from, "~", visit); }, limit)
          == records_between(model, from, "~", limit));
  REQUIRE(scanned([&](const auto& visit) { table.scan_range(from, end, visit); }, limit)
          == records_between(model, from, end, limit));
  REQUIRE(scanned([&](const auto& visit) { table.scan_prefix(prefix, visit, from); }, limit)
          == records_between(model, std::max(prefix, from), prefix + "~", limit));
}

} // namespace

TEST_CASE("a draft is a sorted map, however late its writes reach the table") {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    drafted_table x;
    std::deque<record_map> models(1); // Of the table, and after each uncopied command.
    for (int command = 0; command < 300; ++command) {
      auto& model = models.emplace_back(models.back());
      for (auto writes = random.below(6); writes > 0; --writes) {
        write_any_record(random, x, model);
        compare_any_reads(random, x.draft, model);
      }
      x.end_command();
      for (auto count = random.chance(20) ? random.below(models.size()) : 0; count > 0; --count) {
        REQUIRE(x.copy_next());
        models.pop_front();
        REQUIRE(x.observer.records == models.front());
        compare_any_reads(random, x.draft, model);
      }
      compare_any_reads(random, x.committed, models.front());
    }
  }
}

TEST_CASE("a copy of a draft's range has its uncommitted writes, and no later ones") {
  drafted_table x;
  for (const auto* key : {"t1", "t2", "t3"})
    x.set(key, "committed");
  x.end_command();
  REQUIRE(x.copy_next());
  x.set("t2", {});
  x.set("t4", "drafted");
  x.set("t5", "outside");
  records::table_content copy;
  x.draft.copy_range("t1", "t5", copy);
  x.set("t1", "later");
  x.end_command();
  REQUIRE(x.copy_next());

  record_map seen;
  copy.scan("t1", "t5", [&](auto key, auto value) { return seen.emplace(key, value).second; });
  CHECK(seen == record_map{{"t1", "committed"}, {"t3", "committed"}, {"t4", "drafted"}});
}

TEST_CASE("a write whose base differs is reported, and leaves only that record as it was") {
  rng random{1};
  const auto base = random_bytes(random, 1000);
  auto other_bytes = base;
  other_bytes[500] = static_cast<char>(~base[500]);
  for (const auto& found : {stored_value{other_bytes}, stored_value{"short"}, stored_value{}}) {
    drafted_table x;
    x.set("a", base);
    x.end_command();
    REQUIRE(x.copy_next());
    x.set("a", base + "more");
    x.set("b", "whole");
    x.end_command();
    x.committed.replace("a", base, found);

    CHECK_FALSE(x.copy_next());
    CHECK(x.committed.find("a") == found);
    CHECK(x.committed.find("b") == "whole");
  }
}

TEST_CASE("heads and erased fronts are copied, and a front that is missing is reported") {
  drafted_table x;
  const record_vector front{{"t1", "one"}, {"t2", "two"}};
  for (const auto& [key, value] : front)
    x.set(key, value);
  x.set("t3", "three");
  x.draft.erase_front("t", front);
  x.draft.writes().add_head(7, "a head");
  x.end_command();
  CHECK(x.copy_next());
  CHECK(x.committed.size() == 1);
  CHECK(x.committed.digest() == records::digest_of("t3", "three"));
  CHECK(x.observer.heads.at(7) == "a head");

  x.draft.erase_front("u", record_vector{{"u1", "never written"}});
  x.end_command();
  CHECK_FALSE(x.copy_next());
}

TEST_CASE("writes that are cut, or of an unknown type, throw") {
  drafted_table x;
  x.set("key", "value");
  const auto copy = [&](std::string_view writes) {
    return records::copy_writes(writes, x.committed, x.observer);
  };
  const auto whole = x.draft.writes().bytes();
  for (size_t size = 1; size < whole.size(); ++size)
    CHECK_THROWS_AS(copy(whole.substr(0, size)), std::runtime_error);
  CHECK_THROWS_WITH(copy("\x7f"), "a newer release of Caucus has written this entry");
  CHECK(x.committed.size() == 0);
}

} // namespace outcomes_test
