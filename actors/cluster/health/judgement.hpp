#pragma once

#include "actors/cluster/health/voter_problems.hpp"
#include "membership/quorum.hpp"

namespace caucus {

// The one judgement of a group's health (ADR 0051). Every tool, route, metric and alert builds on
// it. Pure.

/// Ordered by severity.
enum class health_state : uint8_t {
  well,        ///< It takes commands, and every replica that it should have works.
  degraded,    ///< It takes commands, but survives fewer failures than it should.
  unavailable, ///< It takes no commands. Nothing is known to be lost.
  lost,        ///< Too much of its data is gone. Only an operator's command ends this.
};
inline constexpr size_t health_states = 4;

std::string_view to_string(health_state x);

/// What the catalog says about a group, if that isn't simply that it should run.
enum class group_standing : uint8_t {
  running,
  closed,
  unmarked,    ///< It is new, and the catalog has no majority to mark it as founded.
  importing,   ///< It is being restored from a backup.
  deleting,    ///< Its deletion waits for a node.
  not_offered, ///< No node's program offers its kind.
  lost,        ///< A majority of its replicas was wiped or removed, or a backup lacked it.
  missing,     ///< It is a shard of a kind that has others, and has no record.
};

enum class group_origin : uint8_t { program, placed, catalog };

/// What is known of one group: its record, and the reports of its replicas.
struct group_facts {
  node_id local_node;
  int64_t now_ms = 0;
  membership::configuration members;
  voter_states voters;             ///< Members without an entry are healthy.
  node_id leader;                  ///< The leader that a reachable replica follows; 0 if none.
  bool is_leader_busy = false;     ///< A handler on the leader doesn't return.
  std::string leaderless_reason{}; ///< What a replica without a leader reports that it waits for.
  group_origin origin = group_origin::program;
  group_standing standing = group_standing::running;
  std::string standing_reason{}; ///< For `deleting` and `lost`.
  uint64_t voters_meant = 0;     ///< As many as it should have with the cluster's nodes.

  [[nodiscard]] const voter_state& state_of(node_id id) const;
  /// Whether its replicas should be open, and have a leader.
  [[nodiscard]] bool should_run() const {
    return standing != group_standing::closed && standing != group_standing::not_offered;
  }
};

/// `members` is a set of voters or a configuration. A joint configuration needs a majority in both
/// halves.
template <class Members, class Counts>
bool has_majority_of(const Members& members, const Counts& counts) {
  using membership::vote;
  return membership::tally_votes(
           members, [&](node_id id) { return counts(id) ? vote::granted : vote::refused; })
         == membership::vote_result::won;
}

/// Which rule has decided.
enum class health_finding : uint8_t {
  none,
  standing,         ///< `group_facts::standing` says it all.
  no_members,       ///< No replica knows who the members are.
  majority_lost,    ///< The replicas report that a majority has lost its data.
  no_state,         ///< No replica has a readable snapshot.
  no_majority,      ///< Too few voters work.
  no_leader,        ///< Enough of them work, but they have no leader.
  leader_stuck,     ///< A handler on the leader doesn't return.
  leader_loading,   ///< The leader doesn't have its state yet.
  replica_trouble,  ///< A majority works, but not every replica.
  too_few_replicas, ///< All voters work, but there should be more.
};

struct health_verdict {
  health_state health = health_state::well;
  health_finding finding = health_finding::none;
  /// The codes of the admin API: first those of the group, then those of its members.
  std::vector<std::string_view> reasons{};

  friend bool operator==(const health_verdict&, const health_verdict&) = default;
};

health_verdict judge_health(const group_facts& facts);

} // namespace caucus
