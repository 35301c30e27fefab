// How a node finds the entry that ends its process.

#include "actors/group/execution_monitor.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/unit/containment/contained_machine.hpp"
#include "tests/unit/named/golden_file.hpp"

namespace notebooks {

namespace {

/// The processes of one node, which replay a log of 1,000 entries.
struct restarting_node {
  /// Ends the process in the handler of entry `fatal`. Returns the refusal, or what has happened.
  string replay(uint64_t fatal) {
    ++how.boot;
    const auto file = std::make_shared<progress_file>(how);
    execution_monitor monitor{{.group_id = 7, .progress = file, .log_error = [](const string&) {}},
                              group,
                              *shard.machine,
                              index_t{1000}};
    try {
      for (index_t index{1}; index.value() <= 1000; index = index + 1) {
        monitor.before_command(index, 0, command);
        if (index.value() == fatal)
          return "crashed";
        monitor.after_entry(index, 0);
      }
    } catch (const replay_refused& why) {
      monitor.after_batch();
      return why.what();
    }
    return "finished";
  }

  string group = "book/@0-of-1";
  lone_machine shard{group};
  shared_bytes command = shard.request("ann", note_atom_v, string{"a"});
  testing::memory_disk disk;
  std::shared_ptr<persistence::directory> directory = *disk.open();
  progress_file::setup how{.directory = directory, .stored_groups = {7}, .program = 1};
};

} // namespace

TEST_CASE("an entry that keeps ending the process is named, until the program or an operator "
          "changes that") {
  // An old entry needs one more start, because a mark first covers many entries.
  for (const auto& [fatal, crashes] : {std::pair<uint64_t, int>{1000, 2}, {300, 3}})
    for (const bool is_corrected : {true, false}) {
      restarting_node node;
      for (int i = 0; i < crashes; ++i)
        CHECK(node.replay(fatal) == "crashed");
      const auto text = "entry " + std::to_string(fatal) + " (note(text) for book/ann)";
      node.how.accepted_changes = {"retry@99", "replay@" + std::to_string(node.how.boot)};
      for (int i = 0; i < 2; ++i)
        CHECK(node.replay(fatal).c_str() == doctest::Contains{text.c_str()});
      if (is_corrected)
        ++node.how.program;
      else
        node.how.accepted_changes = {"retry@" + std::to_string(node.how.boot)};
      CHECK(node.replay(0) == "finished");
    }
}

TEST_CASE("kills at different entries, or with a finished replay between them, stop no group") {
  restarting_node node;
  for (const uint64_t fatal : {990U, 991U, 992U, 0U, 992U, 0U, 992U, 0U})
    CHECK(node.replay(fatal) == (fatal == 0 ? "finished" : "crashed"));
}

TEST_CASE("the file progress keeps its bytes, and a damaged slot counts as none") {
  restarting_node node;
  node.how.boot = 3;
  progress_file{node.how}.update(7, [](machine_progress& x) { x = {7, 1, 2, 3, 4, 5, 6, 1}; });
  std::vector<std::byte> bytes(sizeof(machine_progress));
  const auto file = *node.directory->open("progress");
  REQUIRE(file->read_at(0, bytes).ok());
  CHECK(golden("progress_1", bytes) == bytes);
  CHECK(progress_file{node.how}.find(7).finished_hash == 3);
  for (auto& byte : bytes) {
    byte ^= std::byte{1};
    REQUIRE(file->write_at(0, bytes).ok());
    CHECK(progress_file{node.how}.find(7).group == 0);
    byte ^= std::byte{1};
  }
}

} // namespace notebooks
