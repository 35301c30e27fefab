#pragma once

#include "actors/cluster/records/records.hpp"

#include <optional>

namespace caucus::cluster {

// What a node does with its own replica of a group, and reports about it. Pure.

/// What a node knows of itself.
struct node_facts {
  uint64_t self = 0;
  uint64_t storage = 0;
  uint64_t catalog_mark = 0;
  /// The revision of this process's first linearizable read of the catalog; 0: none yet. Whatever
  /// has a later revision happened while this process ran, so it hasn't forgotten a part in that.
  uint64_t first_read = 0;
  bool is_first_storage = false; ///< No peer knows of an earlier data directory of this node.
};

struct local_replica {
  uint64_t generation = 0;
  uint64_t since = 0; ///< As in its `place`; 0: the replica has moved away, and is empty.
  bool is_open = false;
  bool is_complete = false; ///< It is a voter, and hasn't forgotten its votes.
  bool is_newcomer = false; ///< It has no vote, because it may have forgotten one.
  bool is_leader = false;
  bool is_diverged = false;      ///< Its log conflicts with that of a recovered group.
  uint64_t recovered_at = 0;     ///< The last recovery that this process has carried out.
  bool is_due_for_retry = false; ///< It has stopped for a fault of this node, which may be over.
};

enum class replica_action : uint8_t {
  none,
  create_founder,  ///< It begins empty and votes at once.
  create_newcomer, ///< It begins empty and waits for a leader, however long that takes.
  open,
  close,
  empty, ///< Its data goes, but the group may come back to this node.
  erase,
  recover, ///< It becomes the group's only voter.
};

/// Whether an empty replica on this node may vote. It must be certain that no earlier replica on
/// this node has voted or acknowledged anything.
bool may_found(const group_record& group, const node_facts& node);

/// The same for a program's own group that other nodes began without the catalog. Precondition:
/// this data directory has never had a replica of the group.
bool may_found_unrecorded(const group_record& group, const node_facts& node);

/// For a placed group. `here` or `group` is null if there is no replica or no record.
replica_action next_action(const local_replica* here, const group_record* group,
                           const node_list& all, const node_facts& node);

/// What the catalog should be told, if its record is out of date.
std::optional<replica_state> next_report(const local_replica* here, const group_record& group,
                                         const node_facts& node);

} // namespace caucus::cluster
