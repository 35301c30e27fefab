#pragma once

#include "apps/bench/harness/failure.hpp"

#include <atomic>
#include <string>

namespace caucus::bench {

/// Counts the answers that clients get, and keeps the first failure. Thread-safe.
class answer_count {
public:
  /// `failure` is empty for a success.
  void add(const std::string& failure) {
    if (failure.empty())
      ++successes_;
    else if (failures_++ == 0)
      first_failure_ = failure;
  }
  [[nodiscard]] uint64_t successes() const noexcept { return successes_; }
  [[nodiscard]] uint64_t failures() const noexcept { return failures_; }

  // Call these once all clients have ended.
  [[nodiscard]] const std::string& first_failure() const noexcept { return first_failure_; }
  void require_no_failure() const {
    if (failures_ > 0)
      fail("{} requests failed, the first with: {}", failures(), first_failure_);
  }

private:
  std::atomic<uint64_t> successes_{0};
  std::atomic<uint64_t> failures_{0};
  std::string first_failure_;
};

} // namespace caucus::bench
