#pragma once

#include "membership/configuration.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace caucus_tool {

/// Why a data directory isn't the one that its cluster last counted on. Its replicas may still be
/// the newest that are left, but it adds nothing to a majority.
enum class outdated_reason : uint8_t {
  none,
  old_copy,        ///< The same directory has run later.
  replaced,        ///< Its node has run on another directory since.
  before_recovery, ///< One of its groups, or the catalog, was recovered without it.
  before_deletion, ///< One of its groups was deleted or restored without it.
};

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
    /// Rises when the group is restored or created again.
    uint64_t generation = 0;
    uint64_t term = 0; ///< The latest term that the replica has heard of.
    /// With `lacks_state`: the index of a survivor whose snapshot and entries lead to this log.
    std::optional<size_t> state_donor{};

    [[nodiscard]] bool is_damaged() const { return !has_sound_log || lacks_state; }
    [[nodiscard]] bool can_serve() const { return (!is_damaged() || state_donor) && last != 0; }
    /// Whether the group was deleted or restored after this replica began. `current` is the lowest
    /// generation that can still exist.
    [[nodiscard]] bool is_before(uint64_t current) const {
      return generation != 0 && generation < current;
    }
  };
  uint64_t node = 0;
  std::string location{}; ///< The node's address or data directory.
  std::map<std::string, replica> groups{};
  replica catalog{}; ///< Only known for a data directory.
  /// For groups that the node has deleted or given away: the lowest generation that can exist.
  std::map<std::string, uint64_t> generations_min{};
  uint64_t founding = 0; ///< Tells clusters apart. 0 if unknown.
  /// Of its catalog and placed groups. They tell apart clusters with the same founders.
  std::set<uint64_t> catalog_marks{};
  std::string problem{}; ///< Why the log may have lost its newest part, or empty.
  outdated_reason outdated = outdated_reason::none; ///< As far as the directories' ids tell.
};

/// Compares the survivors from which a cluster could be recovered, and finds the newest sound
/// replica of each group. Entries that only the lost nodes had aren't counted, because no survivor
/// knows of them.
struct recovery_plan {
  /// A group of which this survivor lacks the newest usable replica.
  struct loss {
    std::string group{};
    survivor::replica local{};   ///< This survivor's replica.
    survivor::replica newest{};  ///< The newest replica among all survivors.
    uint64_t holder = 0;         ///< The node that has the newest replica.
    uint64_t committed_lost = 0; ///< A lower bound for the number of committed entries lost.
    bool is_replaced = false;    ///< The survivor's replica is from before a deletion or restore.
  };
  /// What is lost if the cluster continues from one survivor alone.
  struct choice {
    std::vector<loss> losses{};
    uint64_t committed_lost = 0; ///< The sum over all groups.
    outdated_reason outdated = outdated_reason::none;
    std::set<std::string> replaced_groups{}; ///< Deleted or restored after its replica began.
  };

  /// Counts only groups whose members are known, and the catalog.
  size_t groups_without_majority = 0;
  size_t groups_with_known_members = 0;
  /// The shards that no survivor has, although some have other shards of their kind.
  std::set<std::string> missing_shards{};
  /// If the survivors belong to several clusters, a longer log need not be the newer one.
  bool has_several_clusters = false;
  std::vector<choice> choices{}; ///< One for each survivor, in the same order.
  size_t best = 0;               ///< The index of the choice that loses the least.
  /// For each group that has a usable replica, the index of the survivor with the newest one. Among
  /// equals, a replica that has kept its vote comes first, and then the earlier survivor.
  std::map<std::string, size_t> sources{};
  std::optional<size_t> catalog_source{};

  /// Whether the survivors, if they are started, have a majority of every group.
  [[nodiscard]] bool has_all_majorities() const {
    return groups_with_known_members > 0 && groups_without_majority == 0 && missing_shards.empty()
           && !has_several_clusters;
  }

  /// `survivors` must not be empty.
  static recovery_plan of(const std::vector<survivor>& survivors);
};

} // namespace caucus_tool
