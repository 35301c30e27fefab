#pragma once

#include "actors/cluster/records/records.hpp"

#include <functional>
#include <tuple>
#include <utility>

namespace caucus::cluster {

/// Which replica of a group is asked: the same one until it fails, then the next. Pure.
class replica_choice {
public:
  using is_connected = std::function<bool(uint64_t node)>;

  /// Precondition: the group has a replica.
  uint64_t choose(const group_record& group, uint64_t self, const is_connected& is_up) {
    const auto is_passing = [&](const place& at) {
      return at.is_arriving || (group.is_moving() && !group.wanted.contains(at.node));
    };
    // A leader may not be in the record: that takes no reports of members while the group moves.
    if (const auto* at = group.on(node_); is_leader_ || (at != nullptr && !is_passing(*at)))
      return node_;
    std::vector<std::tuple<bool, bool, size_t>> ranked;
    for (size_t i = 0; i < group.places.size(); ++i)
      if (const auto& at = group.places[i]; is_up(at.node))
        ranked.emplace_back(is_passing(at) || at.state == replica_state::missing, at.node != self,
                            i);
    std::sort(ranked.begin(), ranked.end());
    is_leader_ = false;
    node_ = group.places[ranked.empty() ? 0 : std::get<2>(ranked[failures_ % ranked.size()])].node;
    return node_;
  }

  /// For requests that only the leader can answer, even one that is about to leave the group.
  void follow_leader(uint64_t node) {
    node_ = node;
    is_leader_ = true;
  }
  void on_success() { failures_ = 0; }
  /// Several requests may fail on one node: only the first of them moves on.
  void on_failure(uint64_t node) {
    if (node != node_)
      return;
    node_ = return_index_ = 0;
    is_leader_ = false;
    ++failures_;
  }
  /// Another node's replica has answered at `answered_index`. At most once in `period_ns`, this
  /// returns to the node's own replica, if that has executed the index of the check before.
  /// `own_index` gives what it has executed, or 0 if it can't serve.
  void consider_return(uint64_t answered_index, int64_t now_ns, int64_t period_ns,
                       const std::function<uint64_t()>& own_index) {
    if (now_ns < return_ns_)
      return;
    return_ns_ = now_ns + period_ns;
    const auto due = std::exchange(return_index_, answered_index);
    if (due != 0 && own_index() >= due) {
      node_ = failures_ = return_index_ = 0;
      is_leader_ = false;
    }
  }
  void postpone_return(int64_t until_ns) { return_ns_ = std::max(return_ns_, until_ns); }

  [[nodiscard]] uint64_t current() const noexcept { return node_; }

private:
  uint64_t node_ = 0; ///< 0: to be chosen.
  size_t failures_ = 0;
  uint64_t return_index_ = 0; ///< The answered index at the last check for a return.
  int64_t return_ns_ = 0;     ///< The earliest time of the next check.
  bool is_leader_ = false;
};

} // namespace caucus::cluster
