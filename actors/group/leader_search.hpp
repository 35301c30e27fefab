#pragma once

#include "base/boxed.hpp"
#include "base/ids.hpp"
#include "raft/ready.hpp"

#include <set>

namespace caucus {

/// Who says nothing of a group while its replica looks for a leader. Each member that has the group
/// answers when it is asked for its vote; a node that hasn't opened it drops the question. Owned by
/// the replica. Times are of any one clock.
class leader_search {
public:
  /// `patience_ns`: within that time an answer comes.
  explicit leader_search(int64_t patience_ns) : patience_ns_{patience_ns} {}

  void follow(const raft::soft_state& x, int64_t now_ns) {
    if (x.leader != node_id{}) {
      *this = leader_search{patience_ns_};
    } else if (x.role != raft::role::follower && !peers_) {
      peers_.emplace();
      since_ns_ = now_ns;
    }
  }
  [[nodiscard]] bool is_on() const noexcept { return peers_.has_value(); }
  void hear(node_id peer) {
    if (peers_)
      peers_->heard.insert(peer);
  }

  /// `asked`: the voters that are connected. To be called now and then.
  /// @returns whether somebody has been silent for so long that people should know, once.
  bool look(const std::set<node_id>& asked, int64_t now_ns) {
    if (!peers_)
      return false;
    std::set<node_id> silent;
    for (const auto id : asked)
      if (!peers_->heard.contains(id))
        silent.insert(id);
    if (silent != peers_->silent) {
      peers_->silent = std::move(silent);
      since_ns_ = now_ns;
    }
    return !peers_->silent.empty() && now_ns - since_ns_ >= 2 * patience_ns_
           && !std::exchange(is_told_, true);
  }
  [[nodiscard]] bool is_silent(node_id peer, int64_t now_ns) const {
    return peers_ && now_ns - since_ns_ >= patience_ns_ && peers_->silent.contains(peer);
  }

private:
  struct answers {
    std::set<node_id> heard;  ///< Since the search began.
    std::set<node_id> silent; ///< Connected, and not heard.
  };

  int64_t patience_ns_;
  boxed<answers> peers_; ///< While the search is on.
  int64_t since_ns_ = 0; ///< Since when the same peers are silent.
  bool is_told_ = false;
};

} // namespace caucus
