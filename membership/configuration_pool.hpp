#pragma once

#include "membership/configuration.hpp"

#include <algorithm>
#include <map>

namespace caucus::membership {

/// Lets groups with the same members share one copy of their configuration, which takes about 700
/// bytes. Keeps no configuration alive. Not thread-safe.
class configuration_pool {
public:
  /// An equal configuration that is in use already, or else `x`.
  [[nodiscard]] configuration_ptr share(configuration_ptr x) {
    auto& known = by_members_[x->members()];
    if (auto equal = known.lock(); equal && *equal == *x)
      return equal;
    known = x;
    if (by_members_.size() >= sweep_size_) {
      std::erase_if(by_members_, [](const auto& row) { return row.second.expired(); });
      sweep_size_ = std::max(sweep_size_min, 2 * by_members_.size());
    }
    return x;
  }

  [[nodiscard]] size_t size() const noexcept { return by_members_.size(); }

private:
  static constexpr size_t sweep_size_min = 64;

  std::map<std::vector<node_id>, std::weak_ptr<const configuration>> by_members_;
  size_t sweep_size_ = sweep_size_min; ///< At this size, rows that have expired are removed.
};

} // namespace caucus::membership
