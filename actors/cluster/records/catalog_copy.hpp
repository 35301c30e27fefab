#pragma once

#include "actors/cluster/records/records.hpp"
#include "actors/shards/shard_names.hpp"

#include <atomic>
#include <memory>
#include <mutex>

namespace caucus::cluster {

/// How far this node's replica of the catalog has come.
struct catalog_status {
  uint64_t mark = 0; ///< The catalog's random mark; 0: this node has no replica.
  address_book first_nodes{};
  node_set first_voters{};
  /// The copy has what this node knew before its start, or won't get it.
  bool is_loaded = false;
  /// The revision of the first linearizable read since the start that found today's rules in force;
  /// 0: none yet. From then on it is safe to create and delete replicas by the copy.
  uint64_t first_read = 0;
  /// A linearizable read has found older rules. The first node that announces itself raises them.
  bool has_older_rules = false;

  [[nodiscard]] bool is_fresh() const { return first_read != 0; }
};

/// What this node has read from its replica of the catalog: perhaps old, but available without a
/// majority. Only `catalog_replica` changes it. Thread-safe.
class catalog_copy {
public:
  using group_ptr = std::shared_ptr<const group_record>;
  using group_map = std::map<std::string, group_ptr>;

  [[nodiscard]] std::shared_ptr<const catalog_status> status() const {
    const std::lock_guard guard{mutex_};
    return status_;
  }
  [[nodiscard]] std::shared_ptr<const node_list> all() const {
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
  /// How many shards the named actors of this kind have; 0: it has none.
  [[nodiscard]] uint32_t shard_count(const std::string& kind) const {
    const auto first = list(shard_prefix(kind), "", 1);
    return first.empty() ? 0 : parse_shard_name(first.front().first).value_or(shard_id{}).count;
  }
  /// Grows with each change of a group. Takes no lock.
  [[nodiscard]] uint64_t version() const noexcept { return version_; }
  /// Calls `visit(name, record)` for all groups, without holding the lock that commands need.
  template <class F>
  void for_each(const F& visit) const {
    for_each("", visit);
  }
  /// The same for those whose names begin with `prefix`.
  template <class F>
  void for_each(const std::string& prefix, const F& visit) const {
    for (auto some = list(prefix, "", at_a_time); !some.empty();
         some = list(prefix, some.back().first, at_a_time))
      for (const auto& [name, group] : some)
        visit(name, *group);
  }
  /// All groups, read in the same way.
  [[nodiscard]] std::vector<std::pair<std::string, group_ptr>> records() const {
    std::vector<std::pair<std::string, group_ptr>> found;
    for (auto some = list("", "", at_a_time); !some.empty();
         some = list("", found.back().first, at_a_time))
      std::move(some.begin(), some.end(), std::back_inserter(found));
    return found;
  }

  void set(catalog_status status) {
    const std::lock_guard guard{mutex_};
    status_ = std::make_shared<const catalog_status>(std::move(status));
  }
  void set(node_list all) {
    const std::lock_guard guard{mutex_};
    all_ = std::make_shared<const node_list>(std::move(all));
  }
  void set(const std::string& name, group_ptr group) {
    const std::lock_guard guard{mutex_};
    if (group)
      groups_.insert_or_assign(name, std::move(group));
    else
      groups_.erase(name);
    ++version_;
  }
  void set(group_map groups) {
    const std::lock_guard guard{mutex_};
    groups_.swap(groups);
    ++version_;
  }

private:
  static constexpr size_t at_a_time = 1000;

  mutable std::mutex mutex_;
  std::shared_ptr<const catalog_status> status_ = std::make_shared<catalog_status>();
  std::shared_ptr<const node_list> all_ = std::make_shared<node_list>();
  group_map groups_;
  std::atomic<uint64_t> version_{0};
};

} // namespace caucus::cluster
