#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>

namespace caucus {

/// Whether the node's disk has room for entries: the log's writer tells, all replicas look. The log
/// has set its room aside, so snapshots and the database may lack theirs before. Thread-safe.
class storage_room {
public:
  [[nodiscard]] bool is_there() const noexcept { return is_there_.load(std::memory_order_relaxed); }
  /// For people; empty while there is room.
  [[nodiscard]] std::string why_not() const {
    const std::lock_guard guard{mutex_};
    return why_not_;
  }

  /// Entries also need memory for the records that they change, or room for those in files.
  [[nodiscard]] bool takes_entries() const noexcept { return is_there() && !is_memory_full_; }
  [[nodiscard]] std::string why_no_entries() const {
    return is_there() && is_memory_full_
             ? "actor-memory-bytes is used up, and the disk has no room for the database"
             : why_not();
  }

  /// An empty `why_not`: there is room.
  void tell(std::string why_not) {
    const std::lock_guard guard{mutex_};
    why_not_ = std::move(why_not);
    is_there_.store(why_not_.empty(), std::memory_order_relaxed);
  }

  /// What the log can still take, in the blocks that it already has. While there is no room, small
  /// snapshots may use all of that but a quarter of a segment. The catalog, which tells the node
  /// what to delete, may use all but an eighth. The rest is for votes.
  [[nodiscard]] uint64_t log_bytes_left() const noexcept { return log_bytes_left_; }
  void set_log_bytes_left(uint64_t bytes) noexcept { log_bytes_left_ = bytes; }
  [[nodiscard]] bool has_room_for_catalog(uint64_t segment_bytes) const noexcept {
    return is_there() || log_bytes_left_ > segment_bytes / 8;
  }
  /// Call this when the room runs out.
  void reset_snapshot_budget(uint64_t segment_bytes) {
    const std::lock_guard guard{mutex_};
    snapshot_budget_ = std::max(log_bytes_left_.load(), segment_bytes / 4) - segment_bytes / 4;
  }
  /// Whether the log can take a small snapshot of this size. If so, it is charged to the budget.
  [[nodiscard]] bool reserve_for_snapshot(uint64_t bytes) {
    const std::lock_guard guard{mutex_};
    if (is_there())
      return true;
    if (bytes > snapshot_budget_)
      return false;
    snapshot_budget_ -= bytes;
    return true;
  }

  /// How much room a snapshot or the database has lacked; 0: there is enough for all that is
  /// known.
  [[nodiscard]] uint64_t file_bytes_needed() const noexcept { return file_bytes_needed_; }
  [[nodiscard]] bool has_room_for_files() const noexcept { return file_bytes_needed_ == 0; }
  /// A file of about this size couldn't be written; 0: its size is unknown.
  void note_no_room_for_file(uint64_t bytes) {
    const std::lock_guard guard{mutex_};
    file_bytes_needed_ = std::max(file_bytes_needed_.load(), bytes + file_bytes_min);
  }
  void note_room_for_files() noexcept { file_bytes_needed_ = 0; }

  /// The same for the database alone, which may need far less than a snapshot.
  [[nodiscard]] uint64_t record_bytes_needed() const noexcept { return record_bytes_needed_; }
  [[nodiscard]] bool is_memory_full() const noexcept { return is_memory_full_; }
  void note_no_room_for_records(uint64_t bytes, bool is_memory_full) {
    note_no_room_for_file(bytes);
    const std::lock_guard guard{mutex_};
    record_bytes_needed_ = bytes + file_bytes_min;
    is_memory_full_ = is_memory_full_ || is_memory_full;
  }
  void note_room_for_records() {
    const std::lock_guard guard{mutex_};
    record_bytes_needed_ = 0;
    is_memory_full_ = false;
  }

  /// With less free space a disk counts as too full for files.
  static constexpr uint64_t file_bytes_min = uint64_t{1} << 20;

private:
  std::atomic<bool> is_there_{true};
  std::atomic<bool> is_memory_full_{false};
  std::atomic<uint64_t> log_bytes_left_{0};
  std::atomic<uint64_t> file_bytes_needed_{0};
  std::atomic<uint64_t> record_bytes_needed_{0};
  mutable std::mutex mutex_;
  std::string why_not_;
  uint64_t snapshot_budget_ = 0;
};

} // namespace caucus
