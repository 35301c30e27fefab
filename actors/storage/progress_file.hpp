#pragma once

#include "persistence/disk/file.hpp"

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>

namespace caucus {

/// What a replica's machine had done when the process ended. Its bytes are a slot of the file.
struct machine_progress {
  uint64_t group = 0; ///< 0: the slot is free.
  // A recent entry that was executed, and the trace after it.
  uint64_t finished_index = 0;
  uint32_t finished_stamp = 0;
  uint32_t finished_hash = 0;
  // The entries that are being replayed. Both are 0 between batches.
  uint64_t running_first = 0;
  uint64_t running_last = 0;
  // The entry in which the process has ended, and how often.
  uint64_t fatal_index = 0;
  uint32_t crashes = 0;
  uint32_t program = 0; ///< Identifies the executable that has last written the slot.
  uint32_t boot = 0;    ///< The node's start in which the slot was last written.
  uint32_t checksum = 0;
};

/// The file `progress` in the data directory (docs/internals/typed-values.md). It is never synced,
/// and its errors are ignored: a missing or outdated slot only means that less is checked.
/// Thread-safe.
class progress_file {
public:
  struct setup {
    std::weak_ptr<persistence::directory> directory;
    std::set<uint64_t> stored_groups{}; ///< The slots of all others are free.
    uint32_t boot = 0;
    uint32_t program = 0;
    std::set<std::string> accepted_changes{};
  };

  /// Reads the file, and counts a crash for each entry that was running.
  explicit progress_file(const setup& how);

  /// Changes when the running executable is replaced, and when the machine restarts: after a power
  /// failure, a mark may be left of an entry that was finished.
  static uint32_t identify_program();
  /// With this in `accepted_changes`, later replays may differ from what has been recorded so far.
  [[nodiscard]] std::string replay_code() const;
  /// With this in `accepted_changes`, later starts ignore the crashes so far.
  [[nodiscard]] std::string retry_code() const;

  [[nodiscard]] machine_progress find(uint64_t group) const;
  /// The slot as it was before a `replay_code` voided its trace. Returns it only once.
  std::optional<machine_progress> take_accepted(uint64_t group);
  /// Creates the file if necessary.
  void update(uint64_t group, const std::function<void(machine_progress&)>& change);
  /// Frees the slot. Its bytes stay until it is used again, or until the next start.
  void forget(uint64_t group);
  void close();

private:
  void load(const setup& how);
  void write_slot(size_t position);

  const uint32_t boot_;
  const uint32_t program_;
  std::mutex file_mutex_; ///< Guards the next two, so that readers never wait for the disk.
  std::weak_ptr<persistence::directory> directory_;
  std::unique_ptr<persistence::file> file_;
  mutable std::mutex mutex_; ///< Guards what follows. Lock it second.
  std::vector<machine_progress> slots_;
  std::map<uint64_t, size_t> positions_;
  std::vector<size_t> free_;
  std::map<uint64_t, machine_progress> accepted_;
};

} // namespace caucus
