#include "actors/tables/record_table.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/support/memory_snapshot.hpp"

#include <doctest/doctest.h>
#include <thread>

namespace caucus::tables {

struct table_on_disk {
  explicit table_on_disk(uint64_t memory_bytes = 4096, const scratch_resources& resources = {})
    : space{std::make_shared<scratch_space>(directory, memory_bytes, resources)} {}

  void set(const std::string& key, const record_table::value& value) {
    table.replace(key, table.find(key), value);
  }
  void fill(size_t count) {
    for (size_t i = 0; i < count; ++i)
      set("key" + std::to_string(i), std::string(100, 'x'));
  }
  void fail_at(enum testing::disk_call::kind kind, errc code) {
    disk.on_call([=](const testing::disk_call& x) -> std::optional<error> {
      return x.kind == kind ? std::optional{error{code, "the disk fails"}} : std::nullopt;
    });
  }

  testing::memory_disk disk;
  std::shared_ptr<persistence::directory> directory = *disk.open();
  std::shared_ptr<scratch_space> space;
  record_table table{space};
};

std::vector<std::byte> bytes_of(const table_content& x) {
  testing::memory_sink sink;
  REQUIRE(x.write(sink).ok());
  return sink.bytes;
}

void compare_scan(const record_table& table, const std::map<std::string, std::string>& model,
                  const std::string& from) {
  auto expected = model.lower_bound(from);
  bool is_equal = true;
  table.scan(from, [&](auto key, auto value) {
    is_equal = expected != model.end() && key == expected->first && value == expected->second;
    return is_equal && (++expected, true);
  });
  REQUIRE((is_equal && expected == model.end()));
}

TEST_CASE("a table finds and erases ordered keys that its filter doesn't have") {
  constexpr int count = 150'000;
  const auto key = [](int i) { return "t" + std::to_string(1'000'000 + i); };
  table_on_disk x{1 << 20};
  for (int i = 0; i < count; ++i)
    x.table.replace(key(i), {}, "a");
  for (int i = 0; i < count; i += 97) {
    REQUIRE(x.table.find(key(i)) == "a");
    x.set(key(i), {});
    REQUIRE_FALSE(x.table.find(key(i)));
  }
}

TEST_CASE("a table is a sorted map, whatever its memory") {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    std::map<std::string, std::string> model;
    table_on_disk small{4096 * seed, {.merge_threads = seed % 2, .open_files = 2 * seed}};
    table_on_disk large{1 << 30};
    for (int step = 1; step <= 3000; ++step) {
      const auto key =
        std::string(seed * seed - 1, 'k') // Long common fronts, and short keys.
        + std::string(1 + 9 * random.below(2), static_cast<char>(random.below(3) * 127))
        + std::to_string(random.below(200 * seed));
      const auto known = model.find(key);
      REQUIRE(small.table.find(key)
              == (known != model.end() ? record_table::value{known->second} : std::nullopt));
      record_table::value value;
      if (random.chance(70))
        model[key] = value.emplace(random.below(random.chance(2) ? 5000 : 60), 'a' + step % 26);
      else
        model.erase(key);
      small.set(key, value);
      large.set(key, value);
      if (step % 500 != 0)
        continue;
      compare_scan(small.table, model, key);
      const auto bytes = bytes_of(small.table.content());
      REQUIRE(bytes == bytes_of(large.table.content()));
      testing::memory_source source{bytes};
      if (random.chance(50))
        REQUIRE(small.table.restore(source).ok());
      REQUIRE(small.table.digest() == large.table.digest());
      REQUIRE(small.table.size() == model.size());
    }
    CHECK(small.table.file_bytes() > 0);
    CHECK(large.table.file_bytes() == 0);
    CHECK(small.disk.names().size() <= seed % 2); // A merge may be creating its file.
  }
}

TEST_CASE("a table keeps its memory and its number of runs small") {
  table_on_disk x{64 << 10};
  x.fill(20'000);
  CHECK(x.table.file_bytes() > 2'000'000);
  CHECK(x.table.memory_bytes() < 150'000);
  CHECK(x.table.content().runs.size() <= 6);
}

TEST_CASE("a table merges its runs itself if no thread for that becomes free") {
  table_on_disk x{4096, {.merge_threads = 1}};
  REQUIRE(x.space->try_begin_merge());
  size_t most_runs = 0;
  for (int i = 0; i < 2000; ++i) {
    x.set(std::to_string(i), std::string(100, 'x'));
    most_runs = std::max(most_runs, x.table.content().runs.size());
  }
  CHECK(most_runs == 7);
}

TEST_CASE("a table stays within its share of the open files, and reports a small share once") {
  for (const uint64_t files : {0U, 1U, 3U, 4U}) {
    std::vector<uint64_t> reported;
    table_on_disk x{4096, {1, files, [&](uint64_t enough) { reported.push_back(enough); }}};
    for (int i = 0; i < 500; ++i) {
      x.set(std::to_string(i), std::string(100, 'x'));
      REQUIRE(x.table.content().runs.size() <= std::max<uint64_t>(files, 1));
    }
    CHECK(x.table.find("0").has_value());
    CHECK(reported == std::vector<uint64_t>(files < 4 ? 1 : 0, 4));
  }
}

TEST_CASE(
  "a merge in the background loses nothing on a full disk, and reports an unreadable file") {
  using kind = enum testing::disk_call::kind;
  table_on_disk x{4096, {.merge_threads = 1}};
  std::atomic<int> failures{0};
  const auto fail_merges_at = [&](kind failing, errc code) {
    x.disk.on_call([=, &failures, own = std::this_thread::get_id()](
                     const testing::disk_call& call) -> std::optional<error> {
      if (call.kind != failing || std::this_thread::get_id() == own)
        return std::nullopt;
      ++failures;
      return error{code, "the disk fails"};
    });
  };
  fail_merges_at(kind::write, errc::no_space);
  x.fill(1000);
  CHECK(failures > 0);
  table_on_disk expected{1 << 30};
  expected.fill(1000);
  CHECK(bytes_of(x.table.content()) == bytes_of(expected.table.content()));
  fail_merges_at(kind::read, errc::io_failed);
  CHECK_THROWS_AS(x.fill(3000), disk_failure);
  x.disk.on_call({});
}

TEST_CASE("a copy of a table's content stays as it was") {
  table_on_disk x;
  x.fill(300);
  const auto copy = x.table.content();
  const auto before = bytes_of(copy);
  for (size_t i = 0; i < 300; ++i)
    x.set("key" + std::to_string(i), "changed");
  CHECK(bytes_of(copy) == before);
  CHECK(bytes_of(x.table.content()) != before);
}

TEST_CASE("a large scratch file is freed in steps, and only after its last reader has finished") {
  constexpr uint64_t mib = 1 << 20;
  table_on_disk x;
  sorted_run::builder builder{x.space.get()};
  REQUIRE(builder.add({"key", std::string(13 * mib, 'x')}).ok());
  auto run = *builder.finish();
  auto reader = run;
  std::vector<uint64_t> sizes_mib;
  x.disk.on_call([&](const testing::disk_call& call) -> std::optional<error> {
    if (call.kind == testing::disk_call::kind::shrink)
      sizes_mib.push_back(call.offset / mib);
    return std::nullopt;
  });
  run.reset();
  CHECK(sizes_mib.empty());
  reader.reset();
  CHECK(sizes_mib == std::vector<uint64_t>{9, 5, 1});
}

TEST_CASE("on a full disk a table keeps its changes in memory, and writes them later") {
  table_on_disk x;
  x.fail_at(testing::disk_call::kind::write, errc::no_space);
  x.fill(500);
  CHECK(x.table.memory_bytes() > 50'000);
  CHECK(x.table.find("key7") == std::string(100, 'x'));
  x.disk.on_call({});
  x.fill(600);
  CHECK(x.table.memory_bytes() < 10'000);
  CHECK(x.table.size() == 600);
}

TEST_CASE("a scratch file that can't be read is a failure, never an absent key") {
  table_on_disk x;
  x.fill(500);
  x.fail_at(testing::disk_call::kind::read, errc::io_failed);
  CHECK_THROWS_AS(static_cast<void>(x.table.find("key0")), disk_failure);
  testing::memory_sink sink;
  CHECK_FALSE(x.table.content().write(sink).ok());
}

TEST_CASE("a table restores a snapshot of many chunks, unless its disk is full") {
  constexpr size_t count = 20'000;
  table_on_disk original{1 << 30};
  original.fill(count);
  const auto bytes = bytes_of(original.table.content());

  table_on_disk x{64 << 10};
  x.fail_at(testing::disk_call::kind::write, errc::no_space);
  testing::memory_source refused{bytes};
  CHECK(x.table.restore(refused).reason().code == errc::no_space);

  x.disk.on_call({});
  testing::memory_source source{bytes};
  REQUIRE(x.table.restore(source).ok());
  CHECK(x.table.file_bytes() > count * 100);
  CHECK(bytes_of(x.table.content()) == bytes);
  for (size_t i = 0; i < count; ++i)
    REQUIRE(x.table.find("key" + std::to_string(i)) == std::string(100, 'x'));
}

TEST_CASE("a table refuses a snapshot that is cut short or out of order") {
  table_on_disk x;
  x.set("a", "1");
  x.set("b", "2");
  const auto bytes = bytes_of(x.table.content());
  for (size_t size = 0; size < bytes.size(); ++size) {
    testing::memory_source source{{bytes.begin(), bytes.begin() + static_cast<ptrdiff_t>(size)}};
    CHECK_FALSE(x.table.restore(source).ok());
  }
  auto swapped = bytes;
  std::swap(swapped[6], swapped[10]);
  testing::memory_source source{swapped};
  CHECK(x.table.restore(source).reason().code == errc::malformed);
}

} // namespace caucus::tables
