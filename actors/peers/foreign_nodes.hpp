#pragma once

#include "base/ids.hpp"

#include <map>
#include <mutex>
#include <string>

namespace caucus {

/// The nodes that were refused recently because they belong to another cluster of the same name,
/// such as the one from before a recovery. Thread-safe.
class foreign_nodes {
public:
  void note_refusal(node_id id, std::string reason, int64_t now_ns) {
    const std::lock_guard guard{mutex_};
    std::erase_if(refusals_, [&](const auto& entry) { return entry.second.is_old(now_ns); });
    if (refusals_.size() < count_max || refusals_.contains(id))
      refusals_.insert_or_assign(id, refusal{std::move(reason), now_ns});
  }

  /// The reason for each node.
  [[nodiscard]] std::map<node_id, std::string> list(int64_t now_ns) const {
    const std::lock_guard guard{mutex_};
    std::map<node_id, std::string> reasons;
    for (const auto& [id, last] : refusals_)
      if (!last.is_old(now_ns))
        reasons.emplace(id, last.reason);
    return reasons;
  }

private:
  static constexpr size_t count_max = 8; ///< A stranger may claim any id.
  /// Several times the longest pause between two attempts to connect.
  static constexpr int64_t kept_ns = 30'000'000'000;

  struct refusal {
    std::string reason;
    int64_t at_ns = 0;

    [[nodiscard]] bool is_old(int64_t now_ns) const { return now_ns - at_ns > kept_ns; }
  };

  mutable std::mutex mutex_;
  std::map<node_id, refusal> refusals_;
};

} // namespace caucus
