#pragma once

#include "actors/admin/health/voter_problems.hpp"
#include "base/result.hpp"
#include "membership/configuration.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus {

/// A sample of a group's replication progress, taken on its leader.
struct leader_sample {
  struct follower {
    uint64_t match = 0;     ///< The last log index that the member is known to have.
    bool is_active = false; ///< The member has responded recently.
  };

  std::string name;
  membership::configuration members;
  uint64_t committed = 0;
  uint64_t last = 0;
  std::map<node_id, follower> progress{}; ///< Includes the leader.
  int64_t time_ms = 0;                    ///< Monotonic time of the sample.
};

/// The reason why stopping a node would endanger one group.
struct stop_risk {
  /// Ordered by severity, which is roughly how long the group would lack a majority.
  enum class kind : uint8_t {
    none,
    behind,     ///< No majority until `nodes` have caught up.
    silent,     ///< No majority until `nodes` are back.
    leaderless, ///< The group may need the stopping node to elect a leader.
    unreported, ///< `nodes` lead the group but gave no report, for `reason`.
    full,       ///< The disks of `nodes` are full.
    stopping,   ///< `nodes` are stopping, too.
    /// `nodes` accept no new connections, for `reason` or, if that is empty, because a certificate
    /// has expired.
    tls,
    few_voters, ///< No majority until the stopping node is back.
  };

  kind cause = kind::none;
  std::string group{};
  std::vector<node_id> nodes{};
  int64_t wait_ms = 0; ///< Estimated time to catch up; 0 if unknown.
  uint64_t voters = 0;
  std::string reason{};
};

bool is_worse(const stop_risk& a, const stop_risk& b);

/// Assesses from one sample what happens to the group if `nodes` stop. The result is final unless
/// it is `behind`.
stop_risk assess_stop(const leader_sample& now, const std::set<node_id>& nodes);
/// Assesses the same from two samples. A follower counts as caught up if it now has what the leader
/// had at the first sample, which also works in a busy group. For the other followers, estimates
/// the time to catch up.
stop_risk reassess_stop(const leader_sample& before, const leader_sample& now,
                        const std::set<node_id>& nodes);

/// A summary of the risks to many groups, from one node or merged from several.
struct stop_risks {
  uint64_t groups = 0;  ///< The number of groups assessed.
  uint64_t at_risk = 0; ///< How many of them are at risk.
  stop_risk worst{};

  /// Adds `groups_alike` groups that have the same risk.
  void add(stop_risk risk, uint64_t groups_alike = 1);
  void add(const stop_risks& other);

  [[nodiscard]] std::string to_json() const;
  static result<stop_risks> read(std::string_view json);
};

struct stop_advice {
  bool may_stop = false;
  std::string explanation{};
};

/// The node or zone that is to stop, and what the node knows about itself and its peers.
struct stop_request {
  node_id node;
  uint64_t groups = 0;  ///< The number of groups in which the node votes.
  uint64_t led = 0;     ///< How many of them it leads.
  voter_states peers{}; ///< Only the peers that have a problem.
  int64_t now_ms = 0;
  /// A peer that has just reconnected, and may not have opened its groups yet.
  node_id reconnected{};
  std::string certificate_warning{};
  bool has_usable_certificate = true; ///< If false, the node couldn't rejoin after a restart.
  std::string zone{};                 ///< If set, all nodes of this zone stop instead of `node`.
};
stop_advice advise_on_stop(const stop_request& request, const stop_risks& found);

} // namespace caucus
