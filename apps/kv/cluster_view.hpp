#pragma once

#include "apps/kv/answer_origin.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace kv {

/// What this node knows about the cluster, for use in answers. Thread-safe.
class cluster_view {
public:
  struct member {
    uint64_t id = 0;
    std::string peer;        ///< The address for other nodes, as HOST:PORT.
    bool is_learner = false; ///< False also for a member that will vote once it has caught up.
  };

  virtual ~cluster_view() = default;
  [[nodiscard]] virtual answer_origin origin() const = 0;
  [[nodiscard]] virtual uint64_t leader() const = 0; ///< Returns 0 if no leader is known.
  /// Whether no leader has been known for longer than an election should take. Requests that need a
  /// leader are then refused at once.
  [[nodiscard]] virtual bool is_leaderless() const = 0;
  [[nodiscard]] virtual uint64_t commit() const = 0;
  [[nodiscard]] virtual std::vector<member> members() const = 0;
  /// Whether this node is a member without a vote.
  [[nodiscard]] bool is_learner() const {
    const auto all = members();
    return std::any_of(all.begin(), all.end(), [self = origin().member](const member& node) {
      return node.id == self && node.is_learner;
    });
  }
  [[nodiscard]] virtual bool is_stopping() const { return false; }
};

} // namespace kv
