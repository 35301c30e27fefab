#pragma once

#include "actors/tables/table_content.hpp"

#include <future>
#include <stop_token>

namespace caucus::tables {

/// Merges some runs of a table on a thread of its own, while the table adds newer ones.
class background_merge {
public:
  /// Merges the runs from `first` on. Null if the space or the system has no thread to spare.
  static std::unique_ptr<background_merge> try_begin(scratch_space& space,
                                                     const table_content& source, size_t first);

  /// Cancels the merge, and waits for its thread.
  ~background_merge() { stop_.request_stop(); }
  background_merge(const background_merge&) = delete;
  background_merge& operator=(const background_merge&) = delete;

  [[nodiscard]] size_t first() const noexcept { return first_; }
  /// The position behind the last run that is merged.
  [[nodiscard]] size_t end() const noexcept { return end_; }
  [[nodiscard]] bool is_done() const {
    return merged_.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
  }
  /// Waits for the new run. Throws what the merge has thrown. Call this at most once.
  result<run_ptr> take() { return merged_.get(); }

private:
  background_merge(scratch_space& space, const table_content& source, size_t first);

  size_t first_;
  size_t end_;
  std::stop_source stop_;
  std::future<result<run_ptr>> merged_;
};

/// Lets go of runs on another thread if there is one, because freeing a large file takes long.
std::future<void> close_in_background(std::vector<run_ptr> runs);

} // namespace caucus::tables
