#pragma once

#include "actors/cluster/health/judgement.hpp"

#include <set>

namespace caucus {

// Whether nodes may stop: the judgement of each group without them. Pure.

/// The reason why stopping a node would endanger one group.
struct stop_risk {
  /// Ordered by severity, which is roughly how long the group would lack a majority.
  enum class kind : uint8_t {
    none,
    unchecked,  ///< Only `nodes` would have the state, and their databases may be damaged.
    behind,     ///< No majority until `nodes` have caught up, or the group has all its voters.
    silent,     ///< No majority until `nodes` work again. `reason` says what is wrong there.
    leaderless, ///< The group may need the stopping node to elect a leader.
    unreported, ///< `nodes` can't judge their groups, for `reason`.
    full,       ///< The disks of `nodes` are full.
    stopping,   ///< `nodes` are stopping, too.
    /// `nodes` accept no new connections, for `reason` or, if that is empty, because a certificate
    /// has expired.
    tls,
    few_voters,    ///< The group isn't meant to have enough voters. No wait helps.
    reserved,      ///< `nodes` have reserved a stop.
    only_state,    ///< No other replica has the group's state.
    rest_of_lost,  ///< The group is lost, and the stopping node has a part of what is left.
    other_history, ///< The stopping node has acknowledged commands that the group has lost.
  };

  kind cause = kind::none;
  std::string group{};
  std::vector<node_id> nodes{};
  uint64_t voters = 0;
  std::string reason{};
};

/// A summary of the risks to many groups.
struct stop_risks {
  uint64_t groups = 0;  ///< The number of groups assessed.
  uint64_t at_risk = 0; ///< How many of them are at risk.
  stop_risk worst{};

  void add(stop_risk risk);
  void add(const stop_risks& other);
};

struct stop_plan {
  std::set<node_id> nodes;      ///< Those that want to stop.
  std::set<node_id> reserved{}; ///< Other nodes that have reserved a stop. They count as stopped.
  bool is_zone = false;
  bool has_failed = false; ///< The node has closed its connections, so no group counts on it.
  /// The peers to which each node reports a connection. Nodes without a report are left out.
  std::map<node_id, std::set<node_id>> connections{};
  std::set<node_id> unchecked{}; ///< They are still checking their databases.
};

/// The result doesn't name the group.
stop_risk assess_stop(const group_facts& facts, const stop_plan& plan);

/// The risks of one plan to all groups.
struct stop_survey {
  stop_risks temporary{}; ///< Of the groups in which the nodes vote, but for `permanent`.
  stop_risks permanent{}; ///< Of the groups that aren't meant to survive the stop.
  stop_risk of_catalog{};
  uint64_t led = 0;         ///< How many of the groups the nodes lead.
  bool can_reserve = false; ///< The catalog takes commands, and is meant to survive the stop.

  void add(const std::string& group, const group_facts& facts, const stop_plan& plan);
  /// What the answer is about: the groups, or else the catalog. With `prefers_temporary`, risks
  /// that no wait ends are left out while there are others.
  [[nodiscard]] stop_risks decisive_risks(bool prefers_temporary) const;
};

} // namespace caucus
