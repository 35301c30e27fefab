#pragma once

#include "actors/cluster/records.hpp"
#include "base/errc.hpp"

#include <optional>

namespace caucus::cluster {

// What the directory is told and asked. Commands are on disk: enumerations are append only.

/// The first command of a cluster, also of one that goes on with the survivor of another.
struct found_cluster {
  uint64_t founding = 0;
  address_book nodes{};
};

enum class node_verb : uint8_t { join, announce, drain, leave, keep, retire, explain };

struct node_command {
  node_verb verb = node_verb::announce;
  uint64_t node = 0;  ///< `join`: the new id is above this one.
  std::string text{}; ///< The node's address; with `explain`, the obstacle.
  std::set<std::string> kinds{};
};

enum class group_verb : uint8_t { begin, restore, close, hold, release, erase, move, settle };

struct group_command {
  group_verb verb = group_verb::begin;
  std::string name{};
  uint64_t mark = 0;     ///< `begin`, `restore`: the directory's.
  uint64_t revision = 0; ///< `move`, `settle`: of the record that this was decided by.
  uint64_t replicas = 0;
  uint64_t configuration = 0; ///< `settle`: in which the group has the wanted voters.
  node_set nodes{};           ///< Its voters; with `settle`, the learners that stay.
  node_set silent{};          ///< `begin`: these are chosen last.
  std::map<std::string, uint64_t> settings{};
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

struct verdict {
  errc code = errc::none; ///< `change_too_early`: it may work in a moment.
  std::string why{};
  uint64_t number = 0;   ///< The node's id, or the group's generation.
  uint64_t revision = 0; ///< The directory's, afterwards.
};

/// Answered with a verdict that has the revision.
struct revision_query {};

struct changes_query {
  uint64_t after_revision = 0;
  std::optional<std::string> after_name{}; ///< Instead of changes: all groups behind this one.
};

struct changes {
  uint64_t revision = 0;      ///< Nothing here is older.
  bool are_forgotten = false; ///< The asker has to read all groups.
  bool has_more = false;
  roster all{};
  std::vector<std::pair<std::string, std::optional<group_record>>> groups{}; ///< Nothing: deleted.
};

} // namespace caucus::cluster
