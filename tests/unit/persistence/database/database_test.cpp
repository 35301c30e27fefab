#include "base/rng.hpp"
#include "persistence/database/memory_database.hpp"
#include "persistence/database/rocks_database.hpp"
#include "testing/disk/memory_directory.hpp"

#include <doctest/doctest.h>

#include <map>

namespace caucus::persistence::database_test {

using record_map = std::map<std::string, std::string>;
using call_kind = enum testing::disk_call::kind;

struct database_on_disk {
  explicit database_on_disk(bool is_rocks = true)
    : all{is_rocks ? make_rocks_database(dir, 4096) : make_memory_database(dir)} {}

  result<void> set(const std::string& key, const std::optional<std::string>& value) {
    const table_record x{key, value};
    auto written = table->write({&x, 1});
    if (written && value)
      model[key] = *value;
    else if (written)
      model.erase(key);
    return written;
  }
  /// Far more than the database keeps in memory. Ends at the first failure.
  result<void> fill() {
    for (int i = 0; i < 3000; ++i)
      if (auto written = set(std::to_string(random.next()), std::string(1000, 'x')); !written)
        return written;
    return {};
  }
  void fail_at(call_kind kind, errc code) {
    disk.on_call([=](const testing::disk_call& x) -> std::optional<error> {
      return x.kind == kind ? std::optional{error{code, "the disk fails"}} : std::nullopt;
    });
  }

  rng random{1};
  record_map model;
  testing::memory_disk disk;
  std::shared_ptr<directory> dir = *disk.open();
  std::unique_ptr<database> all;
  std::shared_ptr<database_table> table = *all->make_table();
};

result<record_map> read_range(const table_reader& from, key_range keys = {"", "~"}) {
  record_map found;
  const auto cursor = from.make_cursor(keys.end);
  auto moved = cursor->seek(keys.from);
  for (; moved && cursor->current(); moved = cursor->advance())
    found.emplace(cursor->current()->key, *cursor->current()->value);
  return moved ? result{found} : moved.reason();
}

void change_any_keys(database_on_disk& x) {
  const auto first = 1000 + x.random.below(500);
  const auto end = first + (x.random.chance(10) ? x.random.below(200) : 1);
  const bool erases = x.random.chance(50);
  for (auto key = first; key < end; ++key)
    REQUIRE(x.set(std::to_string(key),
                  erases ? std::nullopt : std::optional{std::string(x.random.below(500), 'v')})
              .ok());
  if (x.random.chance(1))
    REQUIRE(x.table->reclaim({{key_range{"0", "1"}}}).ok());
}

TEST_CASE("a table of a database is a sorted map, and its frozen copy stays as it was") {
  for (const bool is_rocks : {false, true}) {
    database_on_disk x{is_rocks};
    const auto neighbour = *x.all->make_table();
    REQUIRE(neighbour->write({{table_record{"1200", "its own"}}}).ok());
    auto frozen = x.table->freeze();
    auto frozen_model = x.model;
    for (int step = 1; step <= 1000; ++step) {
      change_any_keys(x);
      const auto from = std::to_string(1000 + x.random.below(500));
      const auto end = std::to_string(std::stoul(from) + x.random.below(300));
      REQUIRE((*read_range(*x.table, {from, end})
               == record_map{x.model.lower_bound(from), x.model.lower_bound(end)}));
      REQUIRE(x.table->find(from)->has_value() == x.model.contains(from));
      if (step % 100 != 0)
        continue;
      REQUIRE((*read_range(*frozen) == frozen_model));
      frozen = x.table->freeze();
      frozen_model = x.model;
    }
    x.table.reset();
    CHECK((*read_range(*frozen) == frozen_model));
    CHECK((*read_range(*neighbour) == record_map{{"1200", "its own"}}));
  }
}

TEST_CASE("a database refuses writes on a full disk, loses nothing, and goes on with room") {
  for (const auto kind : {call_kind::write, call_kind::create}) {
    database_on_disk x;
    REQUIRE(x.fill().ok());
    for (int round = 0; round < 2; ++round) {
      x.fail_at(kind, errc::no_space);
      REQUIRE(x.fill().reason().code == errc::no_space);
      REQUIRE(x.fill().reason().code == errc::no_space);
      REQUIRE((*read_range(*x.table) == x.model));
      x.disk.on_call({});
      // A flush and a compaction may each have failed just before that.
      REQUIRE((x.fill().ok() || x.fill().ok() || x.fill().ok()));
    }
    CHECK((*read_range(*x.table) == x.model));
  }
}

TEST_CASE("a database that can't be read says so, and later tables get a new one") {
  database_on_disk x;
  REQUIRE(x.fill().ok());
  x.fail_at(call_kind::read, errc::io_failed);
  CHECK(read_range(*x.table).reason().code == errc::io_failed);
  CHECK(x.fill().reason().code == errc::io_failed);
  x.disk.on_call({});
  const auto broken = std::exchange(x.table, *x.all->make_table());
  x.model.clear();
  REQUIRE(x.fill().ok());
  CHECK((*read_range(*x.table) == x.model));
}

TEST_CASE("a scan fails if any one of its reads does, also at the beginning of a file") {
  database_on_disk x;
  const std::string value(500'000, 'x');    // Too large for the cache.
  for (const auto* key : {"a", "b", "c"}) { // Each gets a file of its own.
    const table_record only{key, value};
    size_t count = 1;
    REQUIRE(x.table->load([&] { return result{std::span{&only, std::exchange(count, 0)}}; }).ok());
  }
  const auto frozen = x.table->freeze();
  int failed_scans = 0;
  for (int failing = 1; failing <= 10; ++failing) {
    x.disk.on_call([left = failing](const testing::disk_call& call) mutable {
      return call.kind == call_kind::read && --left == 0
               ? std::optional{error{errc::io_failed, "the disk fails"}}
               : std::nullopt;
    });
    const auto found = read_range(*frozen);
    REQUIRE((!found || found->size() == 3));
    failed_scans += found ? 0 : 1;
  }
  CHECK(failed_scans >= 3);
}

TEST_CASE("a database without a saved table leaves no file, and can be read after its end") {
  database_on_disk x;
  REQUIRE(x.fill().ok());
  x.all->close();
  x.dir.reset();
  CHECK_FALSE(x.fill().ok());
  CHECK(x.disk.names().empty());
  CHECK((*read_range(*x.table) == x.model));
}

} // namespace caucus::persistence::database_test
