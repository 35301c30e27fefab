#pragma once

#include "persistence/disk/file.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <string_view>

namespace caucus {

/// Scratch files lose their names at once. A start removes those that a crash has left.
inline constexpr std::string_view scratch_prefix = "scratch-";

/// What the tables may take of the process. The defaults are those of a simulation.
struct scratch_resources {
  uint64_t merge_threads = 0; ///< With 0, tables merge their runs themselves.
  uint64_t open_files = UINT64_MAX;
  /// Is called at most once, with the number of open files that would be enough.
  std::function<void(uint64_t)> on_few_files = [](uint64_t) {};
};

/// The memory and the files that the record tables of one node share. Nothing in these files is
/// needed after a restart. Thread-safe.
class scratch_space {
public:
  scratch_space(std::weak_ptr<persistence::directory> directory, uint64_t memory_bytes,
                scratch_resources resources = {})
    : directory_{std::move(directory)},
      memory_bytes_{memory_bytes},
      resources_{std::move(resources)} {}

  void add_table() noexcept { ++tables_; }
  void remove_table() noexcept { --tables_; }
  /// What one table may keep in memory. Half of the budget is left for the copies that snapshots
  /// are written from.
  [[nodiscard]] uint64_t share_bytes() const noexcept { return memory_bytes_ / 2 / table_count(); }

  /// How many runs one table may have. Each has an open file, and fewer runs mean more copying.
  [[nodiscard]] uint64_t runs_per_table() const noexcept {
    return std::max<uint64_t>(resources_.open_files / table_count(), 1);
  }
  void report_if_few_files() {
    constexpr uint64_t runs_needed = 4;
    if (runs_per_table() < runs_needed && !has_reported_few_files_.exchange(true))
      resources_.on_few_files(runs_needed * table_count());
  }

  [[nodiscard]] bool has_merge_threads() const noexcept { return resources_.merge_threads != 0; }
  [[nodiscard]] bool has_free_merge_thread() const noexcept {
    return merges_.load(std::memory_order_relaxed) < resources_.merge_threads;
  }
  /// False if as many merges are running as there may be threads.
  [[nodiscard]] bool try_begin_merge() noexcept {
    auto running = merges_.load(std::memory_order_relaxed);
    return running < resources_.merge_threads
           && merges_.compare_exchange_strong(running, running + 1);
  }
  void end_merge() noexcept { --merges_; }

  /// An empty file, whose blocks are freed when it is closed.
  result<std::unique_ptr<persistence::file>> make_file() {
    const auto directory = directory_.lock();
    if (!directory)
      return error{errc::stopping, "the node is stopped"};
    const auto name = std::string{scratch_prefix} + std::to_string(++files_) + ".tmp";
    auto file = directory->create(name);
    if (file)
      static_cast<void>(directory->remove(name)); // Otherwise the next start does.
    return file;
  }

private:
  [[nodiscard]] uint64_t table_count() const noexcept {
    return std::max<uint64_t>(tables_.load(std::memory_order_relaxed), 1);
  }

  std::weak_ptr<persistence::directory> directory_; ///< Weak, so that a stop releases its lock.
  uint64_t memory_bytes_;
  scratch_resources resources_;
  std::atomic<bool> has_reported_few_files_{false};
  std::atomic<uint64_t> merges_{0};
  std::atomic<uint64_t> tables_{0};
  std::atomic<uint64_t> files_{0};
};

} // namespace caucus
