#pragma once

#include "apps/kv/answer_origin.hpp"

#include <string>
#include <vector>

namespace kv {

/// What answers tell of the cluster. Any thread may ask.
class cluster_view {
public:
  struct member {
    uint64_t id = 0;
    std::string peer; ///< HOST:PORT
    bool is_learner = false;
  };

  virtual ~cluster_view() = default;
  [[nodiscard]] virtual answer_origin origin() const = 0;
  [[nodiscard]] virtual uint64_t leader() const = 0; ///< 0: none.
  /// No leader is known, and that isn't a matter of an election any more: requests that need one
  /// are refused at once.
  [[nodiscard]] virtual bool is_leaderless() const = 0;
  [[nodiscard]] virtual uint64_t commit() const = 0;
  [[nodiscard]] virtual std::vector<member> members() const = 0;
  /// Whether the store's rules are known to be of version 2.
  [[nodiscard]] virtual bool has_rules_2() const { return false; }
};

} // namespace kv
