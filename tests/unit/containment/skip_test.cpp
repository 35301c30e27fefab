// When `caucus skip` goes ahead, and what a replica remembers for it.

#include "actors/skips/skip_registry.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/unit/named/golden_file.hpp"
#include "tests/unit/persistence/disk/scratch.hpp"

#include <doctest/doctest.h>
#include <filesystem>

namespace caucus::skips {

namespace {

constexpr handler_call fatal_call{.index = 9, .time_ns = 500, .position = 2};

/// Nodes 1 and 2 have stopped, node 3 hasn't reached the entry, and node 4 has no replica.
replica_reports stopped_group() {
  const replica_report stopped{.finished = 8,
                               .unknown_until = 8,
                               .since_ns = 499,
                               .stopped_in = fatal_call,
                               .members = {1, 2, 3},
                               .configuration = 8};
  replica_reports reports{{1, stopped}, {2, stopped}, {3, stopped}, {4, {}}};
  reports[3].stopped_in = {};
  return reports;
}

std::string outline(const replica_reports& reports) {
  const auto plan = plan_skip(reports);
  std::string text;
  for (const auto& x : plan.requests)
    text += std::array{"promise ", "decide ", "release "}.at(static_cast<size_t>(x.step))
            + std::to_string(x.node) + ", ";
  return text + plan.refusal;
}

/// The processes of one node with the group 7.
struct skipping_node {
  void start() {
    ++how.boot;
    registry = std::make_unique<skip_registry>(directory, how);
    REQUIRE(registry->load(how.stored_groups).ok());
    record = registry->open(7, how.boot, 0);
    record->persist();
  }
  [[nodiscard]] bool take(skip_step step, const handler_call& call = fatal_call) const {
    return registry->take_step(7, step, call).ok();
  }

  testing::memory_disk disk;
  std::shared_ptr<persistence::directory> directory = *disk.open();
  execution_file::setup how{.directory = {}, .stored_groups = {7}};
  std::unique_ptr<skip_registry> registry;
  std::shared_ptr<execution_record> record;
};

} // namespace

TEST_CASE("a call is skipped after all members have promised, and an interrupted skip goes on") {
  const std::string all = "promise 1, promise 2, promise 3, decide 1, decide 2, decide 3, ";
  auto x = stopped_group();
  CHECK(outline(x) == all);
  x[3].promised = {fatal_call};
  x[3].unknown_until = 9; // It has lost power since.
  CHECK(outline(x) == all);
  x[1].decided = {fatal_call};
  x[1].finished = 12;
  x.erase(2);
  CHECK(outline(x) == "decide 3, ");
  x[1].stopped_in = {};
  x[3] = {.problem = "it has stopped in a copied directory"};
  CHECK(outline(x) == "decide 3, ");
}

TEST_CASE("a call isn't skipped if anybody may have seen its outcome") {
  const auto after = [](const auto& change) {
    auto x = stopped_group();
    x[1].promised = {fatal_call};
    change(x);
    return outline(x);
  };
  CHECK(after([](auto& x) { x.erase(3); }).starts_with("node 3 hasn't reported"));
  CHECK(after([](auto& x) { x[3].finished = 9; }).starts_with("release 1, node 3 has executed"));
  CHECK(after([](auto& x) { x[4].finished = 9; }).starts_with("release 1, node 4 has executed"));
  CHECK(after([](auto& x) { x[3] = {}; }).starts_with("release 1, node 3 can't know"));
  CHECK(after([](auto& x) { x[2].unknown_until = 9; }).starts_with("release 1, node 2 can't know"));
  CHECK(after([](auto& x) { x[2].since_ns = 500; }).starts_with("release 1, node 2 can't know"));
  CHECK(after([](auto& x) { x[3].configuration = 10; }).starts_with("release 1, the members"));
  CHECK(after([](auto& x) { ++x[2].stopped_in.position; }).starts_with("release 1, the replicas"));
  CHECK(outline({}).starts_with("no replica"));
}

TEST_CASE("a replica either promises to skip an entry or finishes it") {
  skipping_node x;
  x.start();
  REQUIRE(x.record->finish_entry(8, 400, {}));
  CHECK_FALSE(x.take(skip_step::promise, {8, 400}));
  x.record->begin_call(fatal_call);
  CHECK(x.take(skip_step::promise));
  CHECK_FALSE(x.take(skip_step::promise, {9, 500, 3}));
  CHECK_FALSE(x.record->finish_entry(9, 500, {})); // The handler has returned after all.
  CHECK(x.record->unfinished_call() == fatal_call);
  CHECK(x.record->skips_of(9, 501).empty());
  CHECK(x.take(skip_step::release));
  CHECK(x.record->finish_entry(9, 500, {}));
}

TEST_CASE("the file skipped-calls keeps its bytes, and any damage to it is refused") {
  skipping_node x;
  x.start();
  for (const auto step :
       {skip_step::promise, skip_step::decide, skip_step::release, skip_step::promise})
    CHECK(x.take(step));
  CHECK(x.take(skip_step::promise, {10, 600}));
  x.start();
  CHECK(x.record->report().decided == std::set{fatal_call});
  CHECK(x.record->report().promised.size() == 1);
  const std::string name{skip_file_name};
  const auto bytes = x.disk.content(name);
  CHECK(notebooks::golden("skipped_calls_1", bytes) == bytes);
  for (size_t at = 0; at < bytes.size(); ++at) {
    auto damaged = bytes;
    damaged[at] ^= std::byte{1};
    for (const auto size : {bytes.size(), at}) {
      damaged.resize(size);
      x.disk.put(name, damaged);
      CHECK_FALSE(skip_registry{x.directory, x.how}.load({7}).ok());
    }
  }
}

TEST_CASE("the file executed counts only if every process has kept that very file") {
  const testing::scratch folder;
  const auto file = std::filesystem::path{folder.sub(".")} / "executed";
  skipping_node x;
  x.how.directory = folder.sub(".");
  x.start();
  if (!exists(file)) {
    MESSAGE("the file system of the temporary directory doesn't overwrite in place");
    return;
  }
  for (uint64_t group = 100; group < 3000; ++group) // More than fit into one chunk.
    x.registry->open(group, 0, 0)->persist();
  REQUIRE(x.registry->find(2999)->finish_entry(5, 0, {}));
  x.how.stored_groups.insert(2999);
  REQUIRE(x.record->finish_entry(8, 400, {}));
  x.record->begin_call(fatal_call);
  x.start();
  x.record->begin_call({3, 100}); // A replay.
  REQUIRE(x.record->finish_entry(3, 100, {}));
  CHECK(x.record->finished() == 8);
  CHECK(x.record->unfinished_call() == fatal_call);
  CHECK(x.record->report().unknown_until == 1);
  CHECK(x.registry->open(2999, 0, 0)->finished() == 5);

  x.record.reset();
  x.registry.reset();
  SUBCASE("another release has run in between") { ++x.how.boot; }
  SUBCASE("the directory has another id") { ++x.how.directory_id; }
  SUBCASE("the file is cut") { resize_file(file, 100); }
  SUBCASE("the file is a copy") {
    copy_file(file, file.string() + ".copy");
    rename(file.string() + ".copy", file);
  }
  x.start();
  CHECK(x.record->report().unknown_until == x.how.boot);
}

} // namespace caucus::skips
