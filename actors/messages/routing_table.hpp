#pragma once

#include "actors/messages/interfaces.hpp"

#include <mutex>
#include <shared_mutex>
#include <span>
#include <unordered_map>

namespace caucus {

/// Which replica of this node a group's messages go to. Read by the dispatchers for each frame;
/// written when groups come and go.
class routing_table {
public:
  void add(group_id group, replica_actor replica) {
    std::unique_lock guard{mutex_};
    replicas_.insert_or_assign(group, std::move(replica));
  }

  void remove(group_id group) {
    std::unique_lock guard{mutex_};
    replicas_.erase(group);
  }

  void clear() {
    std::unique_lock guard{mutex_};
    replicas_.clear();
  }

  /// Empty for a group that isn't open here: no message creates a group (L-12).
  [[nodiscard]] replica_actor find(group_id group) const {
    std::shared_lock guard{mutex_};
    auto found = replicas_.find(group);
    return found == replicas_.end() ? replica_actor{} : found->second;
  }

  /// Replaces `found` with what `find` returns for each run of messages of one group.
  void find_all(std::span<const transport::routed_message> messages,
                std::vector<replica_actor>& found) const {
    found.clear();
    std::shared_lock guard{mutex_};
    // Counting a reference waits for the memory. Without that, the cache misses overlap.
    for (const auto& message : messages)
      if (const auto at = replicas_.find(message.group); at != replicas_.end())
        __builtin_prefetch(caf::actor_cast<caf::actor_control_block*>(at->second));
    for (size_t i = 0; i < messages.size(); ++i) {
      if (i > 0 && messages[i].group == messages[i - 1].group)
        continue;
      const auto at = replicas_.find(messages[i].group);
      found.push_back(at == replicas_.end() ? replica_actor{} : at->second);
    }
  }

  template <class F>
  void for_each(F&& visit) const {
    for_each_group([&](group_id, const replica_actor& replica) { visit(replica); });
  }
  template <class F>
  void for_each_group(F&& visit) const {
    std::shared_lock guard{mutex_};
    for (auto& [group, replica] : replicas_)
      visit(group, replica);
  }

private:
  mutable std::shared_mutex mutex_;
  std::unordered_map<group_id, replica_actor> replicas_;
};

} // namespace caucus
