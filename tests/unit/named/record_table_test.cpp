#include "actors/records/record_table.hpp"
#include "actors/workers/thrown.hpp"
#include "persistence/database/memory_database.hpp"
#include "persistence/database/rocks_database.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/support/memory_snapshot.hpp"

#include <doctest/doctest.h>

#include <deque>

namespace caucus::records {

void fill(record_table& table, size_t count) {
  for (size_t i = 0; i < count; ++i) {
    const auto key = "key" + std::to_string(i);
    table.replace(key, table.find(key), std::string(100, 'x'));
  }
}

struct table_on_disk {
  explicit table_on_disk(uint64_t memory_bytes = 4096, bool is_rocks = false,
                         const record_resources& resources = {})
    : space{std::make_shared<record_space>(
      is_rocks ? persistence::make_rocks_database(directory, memory_bytes / 2)
               : persistence::make_memory_database(directory),
      memory_bytes / 2, resources)} {}

  void set(const std::string& key, const record_table::value& value) {
    table.replace(key, table.find(key), value);
  }
  void fail_at(enum testing::disk_call::kind kind, errc code) {
    disk.on_call([=](const testing::disk_call& x) -> std::optional<error> {
      return x.kind == kind ? std::optional{error{code, "the disk fails"}} : std::nullopt;
    });
  }

  testing::memory_disk disk;
  std::shared_ptr<persistence::directory> directory = *disk.open();
  std::shared_ptr<record_space> space;
  record_table table{space};
};

std::vector<std::byte> bytes_of(const std::unique_ptr<snapshot_view>& x) {
  testing::memory_sink sink;
  REQUIRE(x->write(sink).ok());
  return sink.bytes;
}

void compare_scan(const record_table& table, const std::map<std::string, std::string>& model,
                  const std::string& from, uint64_t limit) {
  auto expected = model.lower_bound(from);
  bool is_equal = true;
  table.scan_range(from, end_of_keys, [&](auto key, auto value) {
    is_equal = expected != model.end() && key == expected->first && value == expected->second;
    return is_equal && (++expected, --limit != 0);
  });
  REQUIRE((is_equal && (limit == 0 || expected == model.end())));
}

TEST_CASE("a table is a sorted map, whatever its memory") {
  for (uint64_t seed = 1; seed <= 6; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    std::map<std::string, std::string> model;
    table_on_disk small{4096 * seed * seed, seed % 2 == 0};
    table_on_disk large{1 << 30};
    const auto set = [&](const std::string& key, const record_table::value& value) {
      REQUIRE(small.table.find(key)
              == (model.contains(key) ? record_table::value{model.at(key)} : std::nullopt));
      if (value)
        model[key] = *value;
      else
        model.erase(key);
      small.set(key, value);
      large.set(key, value);
    };
    const auto any_key = [&](uint64_t number) { return "k" + std::to_string(1000 + number); };
    for (int step = 1; step <= 3000; ++step) {
      const auto first = random.below(200 * seed);
      for (auto i = random.chance(1) ? 100U : random.chance(20) ? 1U : 0U; i > 0; --i)
        set(any_key(first + i), {});
      set(any_key(first), std::string(random.below(random.chance(2) ? 5000 : 60),
                                      static_cast<char>('a' + step % 26)));
      compare_scan(small.table, model, any_key(random.below(200 * seed)), 1 + random.below(20));
      if (step % 500 != 0)
        continue;
      const auto bytes = bytes_of(small.table.take_view());
      REQUIRE(bytes == bytes_of(large.table.take_view()));
      testing::memory_source source{bytes};
      if (random.chance(50))
        REQUIRE(small.table.restore(source).ok());
      REQUIRE(small.table.digest() == large.table.digest());
      REQUIRE(small.table.bytes() == large.table.bytes());
      REQUIRE(small.table.size() == model.size());
    }
    CHECK(small.table.memory_bytes() < large.table.memory_bytes());
    CHECK(large.table.file_bytes() == 0);
  }
}

TEST_CASE("memory goes to the table that uses it, and an idle one is asked for its own") {
  constexpr uint64_t pool_bytes = 1 << 20;
  table_on_disk idle{2 * pool_bytes};
  std::deque<record_table> empty;
  while (empty.size() < 1000)
    empty.emplace_back(idle.space);
  idle.table.set_waker([&] { idle.table.release_memory(); });
  fill(idle.table, 3000);
  CHECK(idle.table.memory_bytes() > pool_bytes * 3 / 4);
  CHECK(idle.table.file_bytes() == 0);

  record_table busy{idle.space};
  fill(busy, 3000);
  CHECK(idle.table.memory_bytes() == 0);
  CHECK(busy.file_bytes() == 0);
  fill(busy, 30'000);
  CHECK(idle.space->memory->used() <= pool_bytes);
}

TEST_CASE("a table reads a record from the database once, as far as its memory goes") {
  table_on_disk x{1 << 20};
  fill(x.table, 30'000);
  int reads = 0;
  x.disk.on_call([&](const testing::disk_call& call) -> std::optional<error> {
    reads += call.kind == testing::disk_call::kind::read ? 1 : 0;
    return std::nullopt;
  });
  for (int i = 0; i < 10; ++i)
    REQUIRE(x.table.find("key7") == std::string(100, 'x'));
  CHECK(reads <= 2);
  for (int i = 0; i < 30'000; ++i)
    REQUIRE(x.table.find("key" + std::to_string(i)));
  CHECK(x.table.memory_bytes() < 1 << 20);
}

TEST_CASE("a table that doesn't give its memory back lets no other grow") {
  constexpr uint64_t pool_bytes = 1 << 20;
  table_on_disk stuck{2 * pool_bytes};
  fill(stuck.table, 3000);
  record_table busy{stuck.space};
  fill(busy, 3000);
  CHECK(stuck.space->memory->used() <= pool_bytes * 5 / 4);
}

TEST_CASE("a view of a table stays as it was, and counts towards the memory") {
  for (const uint64_t memory_bytes : {4096U, 1U << 20}) {
    table_on_disk x{memory_bytes};
    fill(x.table, 300);
    const auto view = x.table.take_view();
    CHECK(x.space->memory->used() + 8192 > 2 * x.table.memory_bytes());
    const auto before = bytes_of(view);
    for (size_t i = 0; i < 300; ++i)
      x.set("key" + std::to_string(i), "changed");
    CHECK(bytes_of(view) == before);
    CHECK(bytes_of(x.table.take_view()) != before);
  }
}

TEST_CASE("erased and discarded records leave the database without further writes") {
  table_on_disk x{4 << 20};
  for (int i = 0; i < 1000; ++i) {
    x.set("a" + std::to_string(i), std::string(10'000, 'x'));
    x.table.set_derived("s" + std::to_string(i), std::string(10'000, 'x'));
  }
  CHECK(x.table.file_bytes() > 16'000'000);
  x.table.discard("s", "t");
  CHECK(x.table.file_bytes() < 11'000'000);
  for (int i = 0; i < 1000; ++i)
    x.set("a" + std::to_string(i), i % 2 == 0 ? std::nullopt : record_table::value{"shrunk"});
  CHECK(x.table.file_bytes() < 300'000);
}

TEST_CASE("on a full disk a table keeps its changes in memory, says so, and writes them later") {
  bool has_room = true;
  bool is_memory_full = false;
  table_on_disk x{4096,
                  false,
                  {.may_have_room = [&] { return has_room; },
                   .on_no_room =
                     [&](uint64_t, bool is_full) {
                       has_room = false;
                       is_memory_full = is_full;
                     }}};
  x.fail_at(testing::disk_call::kind::write, errc::no_space);
  fill(x.table, 500);
  CHECK(is_memory_full);
  CHECK(x.table.memory_bytes() > 50'000);
  CHECK(x.table.find("key7") == std::string(100, 'x'));
  x.disk.on_call({});
  has_room = true;
  fill(x.table, 600);
  CHECK(x.table.memory_bytes() < 10'000);
  CHECK(x.table.size() == 600);
}

TEST_CASE("a database that can't be read is a failure, never an absent key") {
  table_on_disk x;
  fill(x.table, 500);
  x.fail_at(testing::disk_call::kind::read, errc::io_failed);
  CHECK_THROWS_AS(static_cast<void>(x.table.find("key0")), disk_failure);
  testing::memory_sink sink;
  CHECK_FALSE(x.table.take_view()->write(sink).ok());
}

TEST_CASE("a table restores a snapshot of many chunks, unless its disk is full") {
  constexpr size_t count = 20'000;
  table_on_disk original{1 << 30};
  fill(original.table, count);
  const auto bytes = bytes_of(original.table.take_view());
  for (const bool is_rocks : {false, true}) {
    table_on_disk x{1 << 20, is_rocks};
    record_table other{x.space}; // It keeps the database open.
    fill(other, 3000);
    x.fail_at(testing::disk_call::kind::write, errc::no_space);
    testing::memory_source refused{bytes};
    CHECK(x.table.restore(refused).reason().code == errc::no_space);

    x.disk.on_call({});
    testing::memory_source source{bytes};
    REQUIRE(x.table.restore(source).ok());
    CHECK(x.table.file_bytes() > count);
    CHECK(bytes_of(x.table.take_view()) == bytes);
    for (size_t i = 0; i < count; ++i)
      REQUIRE(x.table.find("key" + std::to_string(i)) == std::string(100, 'x'));
  }
}

TEST_CASE("a table refuses a snapshot that is cut short or out of order") {
  table_on_disk x;
  x.set("a", "1");
  x.set("b", "2");
  const auto bytes = bytes_of(x.table.take_view());
  for (size_t size = 0; size < bytes.size(); ++size) {
    testing::memory_source source{{bytes.begin(), bytes.begin() + static_cast<ptrdiff_t>(size)}};
    CHECK_FALSE(x.table.restore(source).ok());
  }
  auto swapped = bytes;
  std::swap(swapped[6], swapped[10]);
  testing::memory_source source{swapped};
  CHECK(x.table.restore(source).reason().code == errc::malformed);
}

} // namespace caucus::records
