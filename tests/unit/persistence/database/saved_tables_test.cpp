#include "base/rng.hpp"
#include "persistence/database/memory_database.hpp"
#include "persistence/database/rocks_database.hpp"
#include "persistence/database/saved_states.hpp"
#include "persistence/database/table_copies.hpp"
#include "testing/disk/memory_directory.hpp"

#include <doctest/doctest.h>

#include <thread>

namespace caucus::persistence::saved_tables_test {

using record_map = std::map<std::string, std::string>;

result<record_map> read_all(const table_reader& from) {
  record_map found;
  const auto cursor = from.make_cursor(end_of_keys);
  auto moved = cursor->seek("");
  for (; moved && cursor->current(); moved = cursor->advance())
    found.emplace(cursor->current()->key, *cursor->current()->value);
  return moved ? result{found} : moved.reason();
}

/// Two saved tables, and all states that each has had. A head is the number of its state.
struct saving_node {
  explicit saving_node(uint64_t seed, bool uses_rocks = true) : random{seed}, is_rocks{uses_rocks} {
    start();
  }

  void start(const table_names& needed = {1, 2}) {
    dir = *disk.open();
    all = is_rocks ? make_rocks_database(dir, 4096) : make_memory_database(dir);
    all->keep_only({1, 2}, needed);
  }
  void stop() {
    all->close();
    tables.clear();
    all.reset();
    dir.reset();
  }

  result<void> save(uint64_t name) {
    auto next = states[name].empty() ? record_map{} : states[name].back();
    if (!tables[name])
      if (auto made = replace_table(name, next); !made)
        return made;
    std::map<std::string, std::optional<std::string>> changes;
    for (auto count = random.below(30); count > 0; --count)
      changes[std::to_string(random.below(300))] =
        random.chance(20) ? std::nullopt : std::optional{std::string(random.below(2000), 'v')};
    std::vector<table_record> batch;
    for (const auto& [key, value] : changes) {
      batch.push_back({key, value});
      next.erase(key);
      if (value)
        next.emplace(key, *value);
    }
    states[name].push_back(next);
    return tables[name]->save(batch, name, std::to_string(states[name].size() - 1));
  }
  /// As the installation of a snapshot does.
  result<void> replace_table(uint64_t name, const record_map& content) {
    auto made = all->make_table();
    if (!made)
      return made.reason();
    tables[name] = *made;
    std::vector<table_record> records;
    for (const auto& [key, value] : content)
      records.push_back({key, value});
    auto left = records.size();
    return tables[name]->load(
      [&] { return result{std::span<const table_record>{records}.first(std::exchange(left, 0))}; });
  }
  result<void> sync() {
    const auto names = all->sync();
    for (const auto name : names ? *names : table_names{})
      durable[name] = states[name].size();
    return names ? result<void>{} : names.reason();
  }
  /// Ends at the first failure.
  result<void> work(int steps) {
    result<void> done;
    for (; done && steps > 0; --steps) {
      const auto name = 1 + random.below(2);
      if (random.chance(2))
        tables[name].reset();
      done = random.chance(10) ? sync() : save(name);
    }
    return done;
  }

  /// Goes on from the state that the database has.
  void require_durable_state(uint64_t name) {
    const auto found = all->find(name);
    REQUIRE_MESSAGE(found.ok(), found.reason().what);
    const auto count = *found ? std::stoul((*found)->head) + 1 : 0;
    REQUIRE(count >= durable[name]);
    states[name].resize(count);
    if (!*found)
      return;
    REQUIRE((*found)->table->is_writable());
    REQUIRE((*read_all(*(*found)->table) == states[name].back()));
    tables[name] = (*found)->table;
  }
  [[nodiscard]] std::vector<std::string> files(std::string_view part = "") const {
    auto names = disk.names();
    std::erase_if(names, [&](const auto& x) { return !x.contains(part); });
    return names;
  }

  rng random;
  bool is_rocks;
  testing::memory_disk disk;
  std::shared_ptr<directory> dir;
  std::shared_ptr<database> all;
  std::map<uint64_t, std::shared_ptr<database_table>> tables;
  std::map<uint64_t, std::vector<record_map>> states;
  std::map<uint64_t, size_t> durable; ///< How many of them a sync has covered.
};

TEST_CASE("a power failure at any write leaves each saved table in a whole state since its sync") {
  for (uint64_t seed = 1; seed <= 24; ++seed) {
    CAPTURE(seed);
    saving_node x{seed, seed % 8 != 0};
    for (int life = 0; life < 3; ++life) {
      // The process doesn't see the end, so no wait for room outlasts it.
      const auto last_call = x.disk.call_count() + 1 + x.random.below(x.is_rocks ? 250 : 60);
      x.disk.on_call([last_call](const testing::disk_call& call) -> std::optional<error> {
        return call.number >= last_call ? std::optional{error{errc::stopping, "no power"}}
                                        : std::nullopt;
      });
      REQUIRE_FALSE(x.work(10'000).ok());
      x.stop();
      x.disk.on_call({});
      x.random.chance(25) ? x.disk.kill() : x.disk.crash(seed);
      x.start({});
      x.require_durable_state(1);
      x.require_durable_state(2);
    }
  }
}

TEST_CASE("a damaged or missing file of the database gives an error, or changes nothing") {
  saving_node x{1};
  REQUIRE(x.work(150).ok());
  REQUIRE(x.sync().ok());
  x.stop();
  x.disk.crash(1);
  const auto sound = x.disk.image();
  int errors = 0;
  for (const auto& file : x.files()) {
    for (int attempt = 0; attempt < 6; ++attempt) {
      CAPTURE(file);
      x.disk.roll_back(sound);
      if (const auto size = x.disk.content(file).size(); attempt == 0 || size == 0)
        x.disk.erase(file);
      else
        x.disk.rot(file, x.random.below(size), static_cast<unsigned>(x.random.below(8)));
      x.start();
      for (const uint64_t name : {1U, 2U}) {
        const auto found = x.all->find(name);
        const auto read = !found   ? found.reason()
                          : *found ? read_all(*(*found)->table)
                                   : record_map{};
        REQUIRE_MESSAGE((read || read.reason().code == errc::malformed), read.reason().what);
        REQUIRE((!read || *read == x.states[name].back()));
        errors += read ? 0 : 1;
      }
      x.stop();
    }
  }
  CHECK(errors >= 10);
}

TEST_CASE("a damaged database stays until all its tables are durable in the next one") {
  saving_node x{2};
  REQUIRE(x.work(100).ok());
  REQUIRE(x.sync().ok());
  x.stop();
  x.disk.erase(x.files("CURRENT").at(0));
  x.start();
  CHECK(x.all->find(1).reason().code == errc::malformed);
  CHECK_FALSE(x.all->find(3)->has_value());
  REQUIRE(x.save(1).ok());
  REQUIRE(x.sync().ok());
  REQUIRE(x.save(2).ok());
  CHECK_FALSE(x.files("db-1-").empty());
  REQUIRE(x.sync().ok());
  CHECK(x.files("db-1-").empty());
}

TEST_CASE("tables whose files were deleted are copied before the database is closed") {
  for (const auto* part : {"db-", ".sst", "CURRENT", "MANIFEST"}) {
    CAPTURE(part);
    saving_node x{8};
    REQUIRE(x.work(100).ok());
    REQUIRE(x.sync().ok());
    x.all->look_for_deleted_files();
    CHECK_FALSE(x.all->has_deleted_files());
    x.stop(); // So no file is deleted before RocksDB has opened it.
    x.start();
    while (!x.all->has_deleted_files()) { // A compaction may replace what was deleted.
      for (const auto& file : x.files(part))
        static_cast<void>(x.dir->remove(file));
      x.all->look_for_deleted_files();
    }
    REQUIRE(copy_failed_tables(*x.all).ok());
    for (const auto& file : x.files("db-2-CURRENT"))
      REQUIRE(x.dir->remove(file).ok());
    x.all->look_for_deleted_files();
    CHECK(x.all->has_deleted_files()); // The copy is watched too.
    REQUIRE(copy_failed_tables(*x.all).ok());
    CHECK_FALSE(x.all->has_deleted_files());
    x.stop();
    CHECK(x.files("db-1-").empty());
    x.disk.crash(8);
    x.start();
    x.require_durable_state(1);
    x.require_durable_state(2);
  }
}

TEST_CASE("an operator's files are neither taken for a database nor removed with it") {
  saving_node x{10};
  REQUIRE(x.work(100).ok());
  const std::vector<std::string> others{"db-1-notes.txt", "db-2027-01-10.tar.gz"};
  for (const auto& name : others)
    REQUIRE(x.dir->create(name).ok());
  x.stop();
  x.start();
  x.require_durable_state(1);
  x.all->forget(1);
  x.all->forget(2);
  x.stop();
  CHECK(x.files("db-") == others);
}

TEST_CASE("a database counts as checked only once it has read its records after the start") {
  saving_node x{9};
  CHECK_FALSE(x.all->is_checking());
  REQUIRE(x.work(100).ok());
  x.stop();
  x.dir = *x.disk.open();
  x.all = make_rocks_database(x.dir, 4096);
  REQUIRE(x.all->names().ok());
  std::atomic<bool> is_reading{false};
  std::atomic<bool> may_read{false};
  x.disk.on_call([&](const testing::disk_call& call) -> std::optional<error> {
    if (call.kind == testing::disk_call::kind::read) {
      is_reading = true;
      is_reading.notify_one();
      may_read.wait(false);
    }
    return std::nullopt;
  });
  x.all->keep_only({1, 2}, {});
  is_reading.wait(false);
  CHECK(x.all->is_checking());
  may_read = true;
  may_read.notify_all();
  while (x.all->is_checking())
    std::this_thread::yield();
  x.stop();
}

TEST_CASE("a replaced table stays until its successor is durable") {
  saving_node x{6};
  REQUIRE(x.work(100).ok());
  REQUIRE(x.sync().ok());
  x.tables[1].reset();
  REQUIRE(x.save(1).ok());
  std::atomic<bool> is_marked{false};
  x.disk.on_call([&](const testing::disk_call& call) -> std::optional<error> {
    if (call.kind == testing::disk_call::kind::create && call.name.ends_with(".sst")) {
      is_marked = true; // The erasure of table 2 has come to its flush.
      is_marked.notify_one();
      return error{errc::no_space, "the disk is full"};
    }
    return std::nullopt;
  });
  x.all->forget(2);
  x.tables[2].reset();
  is_marked.wait(false);
  x.stop();
  x.disk.on_call({});
  x.disk.crash(6);
  x.start();
  x.require_durable_state(1);
}

TEST_CASE("a database that can't be opened for now isn't taken for a damaged one") {
  saving_node x{7};
  REQUIRE(x.work(100).ok());
  REQUIRE(x.sync().ok());
  for (int failing = 1; failing <= 12; ++failing) {
    x.stop();
    x.disk.on_call([left = failing](const testing::disk_call& call) mutable {
      return call.kind == testing::disk_call::kind::open && --left == 0
               ? std::optional{error{errc::io_failed, "the disk fails"}}
               : std::nullopt;
    });
    x.start({});
    x.disk.on_call({});
    x.require_durable_state(1);
  }
}

TEST_CASE("no sync vouches for a table whose database has failed") {
  saving_node x{3};
  REQUIRE(x.work(100).ok());
  REQUIRE(x.sync().ok());
  x.disk.on_call([](const testing::disk_call& call) -> std::optional<error> {
    return call.kind == testing::disk_call::kind::sync
             ? std::optional{error{errc::io_failed, "the disk fails"}}
             : std::nullopt;
  });
  static_cast<void>(x.save(1));
  REQUIRE_FALSE(x.sync().ok());
  x.disk.on_call({});
  x.tables[2].reset();
  REQUIRE(x.save(2).ok());
  CHECK(*x.all->sync() == table_names{2});
  CHECK_FALSE((*x.all->find(1))->table->is_writable());
}

TEST_CASE("a forgotten table frees a full disk, and no crash brings half of it back") {
  saving_node x{4};
  x.states[1] = {{}};
  for (int i = 0; i < 300; ++i)
    x.states[1].back().emplace(std::to_string(i), std::string(1000, 'x'));
  REQUIRE(x.save(1).ok());
  const auto loaded = x.files(".sst").at(0);
  REQUIRE(x.save(2).ok());
  REQUIRE(x.sync().ok());
  std::atomic<bool> is_removed{false};
  x.disk.on_call([&](const testing::disk_call& call) -> std::optional<error> {
    if (call.kind == testing::disk_call::kind::remove && call.name == loaded) {
      is_removed = true;
      is_removed.notify_one();
    }
    return call.kind == testing::disk_call::kind::write && call.name.ends_with(".sst")
             ? std::optional{error{errc::no_space, "the disk is full"}}
             : std::nullopt;
  });
  x.all->forget(1);
  x.tables[1].reset();
  is_removed.wait(false);
  x.stop();
  x.disk.on_call({});
  x.disk.crash(4);
  x.start();
  CHECK_FALSE(x.all->find(1)->has_value());
  x.require_durable_state(2);
}

TEST_CASE("a closed replica can't save over the state of the next one") {
  saving_node x{5, false};
  saved_states states{x.all};
  const group_id group{1};
  saved_state state{.last = {index_t{7}, term_t{2}},
                    .summary = {1, 2, 3, 4},
                    .discarded = {{"r1", "r2"}},
                    .front = "front",
                    .table = *x.all->make_table()};
  const auto closed = states.claim(group);
  REQUIRE(closed->save(state, {}).ok());
  const auto next = states.claim(group);
  CHECK((*states.find(group))->encode_head() == state.encode_head());
  state.last.index = index_t{8};
  CHECK(closed->save(state, {}).reason().code == errc::stopping);
  CHECK(states.ends()->at(group) == index_t{7});
}

TEST_CASE("a head has the bytes of format 1") {
  using namespace std::string_literals;
  auto head = "\1"s;
  for (const char number : "\7\2\3\12\13\14\15\4\1"s)
    head += number + std::string(7, '\0');
  append_record(head, {"r1", "r2"});
  const auto state = saved_state::decode({head += "front", nullptr});
  REQUIRE(state.ok());
  CHECK(state->last == raft::entry_id{index_t{7}, term_t{2}});
  CHECK(state->wall_ns == 3);
  const auto [size, bytes, digest, garbage_bytes] = state->summary;
  CHECK(std::array{size, bytes, digest, garbage_bytes} == std::array<uint64_t, 4>{10, 11, 12, 13});
  CHECK(state->large_actors == 4);
  CHECK(state->discarded == key_ranges{{"r1", "r2"}});
  CHECK(state->front == "front");
  CHECK(state->encode_head() == head);
}

} // namespace caucus::persistence::saved_tables_test
