#pragma once

#include "actors/interfaces/interfaces.hpp"
#include "actors/routing/message_runs.hpp"
#include "base/prefetch.hpp"

#include <caf/send.hpp>

#include <array>
#include <atomic>
#include <mutex>
#include <shared_mutex>
#include <span>
#include <unordered_map>

namespace caucus {

/// Which replica of this node a group's messages go to. Read by the dispatchers for each frame;
/// written when groups come and go.
class routing_table {
public:
  /// A replica starts before it is added, and may miss news in between. So it gets the news here if
  /// `news_count` has changed since before it was spawned.
  void add(group_id group, replica_actor replica, uint64_t news_count_at_spawn) {
    std::unique_lock guard{mutex_};
    if (news_count_ != news_count_at_spawn)
      caf::anon_send(replica, group_node_news{});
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
    // Counting a reference waits for the memory. So each step's cache misses overlap only if the
    // steps are taken for several groups at a time.
    constexpr size_t at_a_time = 16;
    std::array<const replica_actor*, at_a_time> places{};
    while (!messages.empty()) {
      size_t count = 0;
      for (; !messages.empty() && count < at_a_time; ++count) {
        places[count] = locate(messages.front().group);
        messages = messages.subspan(first_run(messages).size());
      }
      for (const auto* place : std::span{places}.first(count))
        found.push_back(place == nullptr ? replica_actor{} : *place);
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

  /// Makes all replicas read the node's state again. Call it after changing that state.
  void broadcast_news() const {
    ++news_count_; // First, so that `add` sees it if the loop misses a replica.
    for_each([](const replica_actor& replica) { caf::anon_send(replica, group_node_news{}); });
  }
  [[nodiscard]] uint64_t news_count() const noexcept { return news_count_; }

private:
  /// Also asks the CPU to load the replica's reference count.
  [[nodiscard]] const replica_actor* locate(group_id group) const {
    const auto at = replicas_.find(group);
    if (at == replicas_.end())
      return nullptr;
    prefetch_line(caf::actor_cast<caf::actor_control_block*>(at->second));
    return &at->second;
  }

  mutable std::shared_mutex mutex_;
  std::unordered_map<group_id, replica_actor> replicas_;
  mutable std::atomic<uint64_t> news_count_ = 0;
};

} // namespace caucus
