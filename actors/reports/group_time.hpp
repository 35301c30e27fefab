#pragma once

#include "raft/log_time.hpp"

#include <mutex>

namespace caucus {

/// A group's log time. The leading replica sets it, and the runner of its effects reads it.
/// Thread-safe.
class group_time {
public:
  void tell(const raft::log_time& known) {
    const std::lock_guard guard{mutex_};
    known_ = known;
  }
  [[nodiscard]] int64_t at(instant now) const {
    const std::lock_guard guard{mutex_};
    return known_.at(now);
  }

private:
  mutable std::mutex mutex_;
  raft::log_time known_;
};

} // namespace caucus
