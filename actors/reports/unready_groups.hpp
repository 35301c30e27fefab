#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// The groups that can't serve requests on this node now, for the readiness check. The replicas
/// report each change. Thread-safe.
class unready_groups {
public:
  /// What a group lacks here.
  enum class lack : uint8_t { nothing, start, leader, majority, service, membership, state };
  static constexpr size_t lacks = 7;

  struct summary {
    size_t all = 0;
    std::array<size_t, lacks> by_lack{};
    std::vector<std::pair<std::string, lack>> first; ///< By name.
  };

  void tell(const std::string& group, lack now) {
    const std::lock_guard guard{mutex_};
    if (const auto found = groups_.find(group); found != groups_.end()) {
      --by_lack_.at(static_cast<size_t>(found->second));
      groups_.erase(found);
    }
    if (now == lack::nothing)
      return;
    groups_.emplace(group, now);
    ++by_lack_.at(static_cast<size_t>(now));
  }

  /// Why the node's program isn't ready, whatever its groups are. Empty: it is.
  void set_program_reason(std::string reason) {
    const std::lock_guard guard{mutex_};
    program_reason_ = std::move(reason);
  }
  [[nodiscard]] std::string program_reason() const {
    const std::lock_guard guard{mutex_};
    return program_reason_;
  }
  /// The program is older than the cluster's version. Only a restart ends that.
  void set_outdated(std::string reason) {
    const std::lock_guard guard{mutex_};
    outdated_ = std::move(reason);
  }
  [[nodiscard]] std::string outdated() const {
    const std::lock_guard guard{mutex_};
    return outdated_;
  }

  /// What a node that began with an empty disk still lacks. Empty: nothing.
  void set_repair_reason(std::string reason) {
    const std::lock_guard guard{mutex_};
    repair_reason_ = std::move(reason);
  }
  [[nodiscard]] std::string repair_reason() const {
    const std::lock_guard guard{mutex_};
    return repair_reason_;
  }
  /// No node can serve these groups, so they don't count against this node's readiness.
  void set_exempt(std::set<std::string> groups) {
    const std::lock_guard guard{mutex_};
    exempt_from_readiness_ = std::move(groups);
  }

  /// The unready groups after this name, in order.
  [[nodiscard]] std::vector<std::pair<std::string, lack>> look_after(const std::string& group,
                                                                     size_t max) const {
    const std::lock_guard guard{mutex_};
    std::vector<std::pair<std::string, lack>> found;
    for (auto at = groups_.upper_bound(group); at != groups_.end() && found.size() < max; ++at)
      found.emplace_back(*at);
    return found;
  }

  /// Takes time in proportion to `max`, not to the number of groups.
  [[nodiscard]] summary look(size_t max) const {
    const std::lock_guard guard{mutex_};
    summary told{.all = groups_.size(), .by_lack = by_lack_, .first = {}};
    for (auto at = groups_.begin(); at != groups_.end() && told.first.size() < max; ++at)
      told.first.emplace_back(*at);
    return told;
  }
  /// Only the groups with this lack. Walks all unready groups.
  [[nodiscard]] summary look(size_t max, lack only) const {
    return look_at(max, [only](const auto& group) { return group.second == only; });
  }
  /// Only the groups that aren't exempt. Walks all unready groups.
  [[nodiscard]] summary look_for_readiness(size_t max) const {
    return look_at(
      max, [this](const auto& group) { return !exempt_from_readiness_.contains(group.first); });
  }

private:
  template <class Counts>
  [[nodiscard]] summary look_at(size_t max, const Counts& counts) const {
    const std::lock_guard guard{mutex_};
    summary told;
    for (const auto& group : groups_) {
      if (!counts(group))
        continue;
      if (told.all++ < max)
        told.first.emplace_back(group);
    }
    return told;
  }

  mutable std::mutex mutex_;
  std::set<std::string> exempt_from_readiness_;
  std::string repair_reason_;
  std::map<std::string, lack> groups_;
  std::array<size_t, lacks> by_lack_{};
  std::string program_reason_;
  std::string outdated_;
};

} // namespace caucus
