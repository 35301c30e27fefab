#pragma once

#include "actors/cluster/records.hpp"

#include <memory>
#include <mutex>

namespace caucus::cluster {

/// What this node has heard from its replica of the directory: perhaps old, but there without a
/// majority. Only the steward changes it. Thread-safe.
class directory_copy {
public:
  using group_ptr = std::shared_ptr<const group_record>;
  using group_map = std::map<std::string, group_ptr>;

  [[nodiscard]] std::shared_ptr<const roster> all() const {
    const std::lock_guard guard{mutex_};
    return all_;
  }
  /// Null: there is no such group.
  [[nodiscard]] group_ptr find(const std::string& name) const {
    const std::lock_guard guard{mutex_};
    const auto found = groups_.find(name);
    return found == groups_.end() ? nullptr : found->second;
  }
  [[nodiscard]] size_t size() const {
    const std::lock_guard guard{mutex_};
    return groups_.size();
  }
  [[nodiscard]] std::vector<std::pair<std::string, group_ptr>>
  list(const std::string& prefix, const std::string& after, size_t max) const {
    const std::lock_guard guard{mutex_};
    std::vector<std::pair<std::string, group_ptr>> found;
    for (auto at = groups_.lower_bound(std::max(prefix, after + '\0'));
         at != groups_.end() && at->first.starts_with(prefix) && found.size() < max; ++at)
      found.emplace_back(*at);
    return found;
  }
  /// For the steward's thread alone.
  [[nodiscard]] const group_map& groups() const noexcept { return groups_; }

  void set(roster all) {
    const std::lock_guard guard{mutex_};
    all_ = std::make_shared<const roster>(std::move(all));
  }
  void set(const std::string& name, group_ptr group) {
    const std::lock_guard guard{mutex_};
    if (group)
      groups_.insert_or_assign(name, std::move(group));
    else
      groups_.erase(name);
  }
  void set(group_map groups) {
    const std::lock_guard guard{mutex_};
    groups_.swap(groups);
  }

private:
  mutable std::mutex mutex_;
  std::shared_ptr<const roster> all_ = std::make_shared<roster>();
  group_map groups_;
};

} // namespace caucus::cluster
