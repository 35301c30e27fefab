#pragma once

#include "actors/cluster/records/records.hpp"
#include "base/errc.hpp"

#include <optional>

namespace caucus::cluster {

// The catalog's commands and queries. Commands are on disk, so enumerations are append only.

/// The first command of a cluster, also of one that goes on with the survivor of another.
struct found_cluster {
  uint64_t founding = 0;
  address_book nodes{};
};

enum class node_verb : uint8_t {
  join,
  announce, ///< With a storage id, it switches the catalog to format 2; with traits, to 3.
  drain,
  leave,
  keep,
  retire,
  explain,
  // Format 2:
  remove,       ///< Like `leave`, for a node that is lost for good.
  presume_dead, ///< Like `drain`, until the node announces itself again.
  // Format 3, without a node:
  pause_balance,
  resume_balance,
  // Format 4:
  reserve_stop, ///< Switches the catalog to format 4.
  release_stop, ///< Ends the reservation with this number; with 0, any of the node's.
  // Format 5, without a node. Each switches the catalog to that format.
  use_outside_world, ///< Does nothing else.
  pause_destination, ///< Its name is the command's text.
  resume_destination,
  release_calls,
  // Format 6. The first two switch the catalog to that format.
  declare_issuer, ///< What a node's options say. The first issuer is recorded.
  change_issuer,  ///< An operator replaces the record.
  restore_issuer, ///< The record from a cluster's backup.
  hold_calls,     ///< Without a node: a data directory is a copy.
};

struct node_command {
  node_verb verb = node_verb::announce;
  uint64_t node = 0;  ///< `join`: the new id is above this one.
  std::string text{}; ///< The node's address; with `explain`, the obstacle.
  std::set<std::string> kinds{};
  storage_record storage{};
  std::optional<node_traits> traits{};
  stop_reservation reservation{};
  issuer_record users{};
};

enum class group_verb : uint8_t {
  begin,
  restore, ///< Like `begin`, while a whole cluster is restored.
  close,
  hold,
  release,
  erase,
  move,
  settle,
  // Format 2:
  record,       ///< Chooses the founders of a group that the nodes' programs open themselves.
  recover,      ///< A lost group goes on from the survivor in `nodes`.
  import,       ///< A new generation begins with a backup on the node in `nodes`.
  note_voters,  ///< A move has stopped halfway, with these voters.
  begin_shards, ///< Creates all shards of a kind that has no group. The name is that of the first.
  // Format 3:
  configure,       ///< Changes a group, or with the name of a kind all of its groups.
  restore_as_lost, ///< Records a group that the cluster's backup lacks, without replicas.
};

struct group_command {
  group_verb verb = group_verb::begin;
  std::string name{};
  /// `begin`, `restore`, `import`: the catalog's. `record`: the group's generation.
  uint64_t mark = 0;
  /// Of the record that was seen. `erase`: the one that began the group; 0: any.
  uint64_t revision = 0;
  uint64_t replicas = 0;
  uint64_t configuration = 0; ///< `settle`, `note_voters`: in which the group has those voters.
  node_set nodes{};           ///< The voters; with `settle`, the learners that stay.
  node_set silent{};          ///< `begin`: these are chosen last.
  std::map<std::string, uint64_t> settings{};
  // `configure`:
  std::set<std::string> unset{};
  bool replaces_nodes = false; ///< `nodes` are the chosen ones from now on.
  /// `import`: the group's outside calls wait for `release_calls`.
  bool holds_calls = false;
  /// From feature level 15 on: a new group doesn't wait for `silent` nodes that have never run.
  bool omits_unheard = false;
};

/// A committed configuration of a group.
struct member_report {
  std::string name{};
  uint64_t generation = 0;
  uint64_t configuration = 0;
  node_set voters{}; ///< With those that will be once they have caught up.
  node_set learners{};
};

struct member_reports {
  std::vector<member_report> groups{};
  address_book addresses{};
};

struct replica_report {
  std::string name{};
  uint64_t incarnation = 0;
  uint64_t since = 0;
  replica_state state = replica_state::intact;
};

/// From one node, about its own replicas. Format 2.
struct replica_reports {
  uint64_t node = 0;
  uint64_t storage = 0; ///< Reports of any other than the announced one are ignored.
  std::vector<replica_report> replicas{};
};

/// The first command after the catalog's group was recovered from a survivor. Format 2.
struct catalog_recovered {
  node_set gone{}; ///< The former voters that are lost for good.
};

struct verdict {
  errc code = errc::none; ///< `change_too_early`: the command may work in a moment.
  std::string why{};
  uint64_t number = 0;   ///< The node's id, or the group's incarnation.
  uint64_t revision = 0; ///< The catalog's, afterwards.
};

/// Answered with a verdict that has the revision.
struct revision_query {};

struct changes_query {
  uint64_t after_revision = 0;
  std::optional<std::string> after_name{}; ///< Instead of changes: all groups behind this one.
};

struct changes {
  uint64_t revision = 0;      ///< Nothing here is older.
  bool are_forgotten = false; ///< The caller has to read all groups.
  bool has_more = false;
  node_list all{};
  std::vector<std::pair<std::string, std::optional<group_record>>> groups{}; ///< Nothing: deleted.
};

} // namespace caucus::cluster
