#pragma once

#include "membership/configuration.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus_tool {

/// A node that has survived the loss of a majority, and the state of its replicas.
struct survivor {
  struct replica {
    uint64_t last = 0; ///< The index of the last entry, or 0 if the log is empty.
    uint64_t last_term = 0;
    uint64_t committed = 0; ///< The commit index, as far as this node knows.
    bool has_sound_log = true;
    bool lacks_state = false; ///< It has no readable snapshot, so it can vote but not serve.
    bool has_vote = true;     ///< False after a repair or a lost disk, until it has caught up.
    caucus::membership::configuration_ptr members{}; ///< Null if the members are unknown.
    /// Rises when the group is restored or created again. 0 if an older node doesn't tell.
    uint64_t generation = 0;

    [[nodiscard]] bool is_damaged() const { return !has_sound_log || lacks_state; }
    [[nodiscard]] bool can_serve() const { return !is_damaged() && last != 0; }
    /// Whether `other` belongs to a later group of this name. Their logs are then unrelated.
    [[nodiscard]] bool is_superseded_by(const replica& other) const {
      return generation != 0 && generation < other.generation;
    }
  };
  uint64_t node = 0;
  std::string location{}; ///< The node's address or data directory.
  std::map<std::string, replica> groups{};
  uint64_t founding = 0; ///< Tells clusters of one name apart. 0 if unknown.
  std::string problem{}; ///< Why a recovery from this node would be refused, or empty.
};

/// Compares the survivors from which a cluster could be recovered, by what each choice would lose.
/// Entries that only the lost nodes had aren't counted, because no survivor knows of them.
struct recovery_plan {
  /// A group of which this survivor lacks the newest usable replica.
  struct loss {
    std::string group{};
    survivor::replica local{};   ///< This survivor's replica.
    survivor::replica newest{};  ///< The newest replica among all survivors.
    uint64_t holder = 0;         ///< The node that has the newest replica.
    uint64_t committed_lost = 0; ///< A lower bound for the number of committed entries lost.
  };
  /// What is lost if the cluster continues from one survivor alone.
  struct choice {
    std::vector<loss> losses{};
    uint64_t committed_lost = 0; ///< The sum over all groups.
  };

  /// Counts only groups whose members are known.
  size_t groups_without_majority = 0;
  size_t groups_with_known_members = 0;
  /// The shards that no survivor has, although some have other shards of their kind.
  std::set<std::string> missing_shards{};
  /// If the survivors belong to several clusters, a longer log need not be the newer one.
  bool has_several_clusters = false;
  std::vector<choice> choices{}; ///< One for each survivor, in the same order.
  size_t best = 0;               ///< The index of the choice that loses the least.

  /// Whether the survivors, if they are started, have a majority of every group.
  [[nodiscard]] bool has_all_majorities() const {
    return groups_with_known_members > 0 && groups_without_majority == 0 && missing_shards.empty();
  }

  /// `survivors` must not be empty.
  static recovery_plan of(const std::vector<survivor>& survivors);
};

} // namespace caucus_tool
