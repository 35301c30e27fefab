#pragma once

#include "actors/cluster/records/issuer_record.hpp"
#include "actors/shards/shard_names.hpp"
#include "base/generation.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus::cluster {

// The catalog's records. All of them are on disk, so enumerations are append only. Members that are
// marked "format 2" keep their default values until a command has raised the catalog to that
// format, and so on. Format 6 needs feature level 15.

using node_set = std::set<uint64_t>;
using address_book = std::map<uint64_t, std::string>;

enum class node_state : uint8_t {
  joining, ///< The node hasn't announced yet which kinds it can run.
  active,
  draining, ///< Its replicas move to other nodes, as far as there are some.
  leaving,  ///< It loses all its replicas, and is removed then.
};

constexpr std::string_view to_string(node_state x) {
  return x == node_state::joining    ? "joining"
         : x == node_state::active   ? "active"
         : x == node_state::draining ? "draining"
                                     : "leaving";
}

/// A node's data directory, as the node has last announced it. Format 2.
struct storage_record {
  uint64_t id = 0; ///< Random; a wiped node has a new one. 0: not announced yet.
  /// Counts up while the node works. A directory with a lower number is an old copy.
  uint64_t version = 0;
  bool is_full = false;

  friend bool operator==(const storage_record&, const storage_record&) = default;
};

/// Why a node is being emptied, if it isn't because it was asked to drain or leave. Format 2.
enum class node_absence : uint8_t {
  none,
  presumed_dead, ///< Silent for longer than `remove-dead-after-ms`. It may still come back.
  gone,          ///< An operator has declared it lost for good.
};

/// What a node has announced about its place and its options. Format 3.
struct node_traits {
  std::string zone{}; ///< Empty: it has none.
  bool is_short_of_space = false;
  bool defers_upgrades = false;

  friend bool operator==(const node_traits&, const node_traits&) = default;
};

struct node_record {
  std::string address{};
  node_state state = node_state::joining;
  /// The catalog gave the node its id. Other nodes are forgotten when an operator has taken them
  /// out of all groups, unless they offer kinds.
  bool has_joined = false;
  std::set<std::string> kinds{};
  uint64_t replicas = 0;
  uint64_t learners = 0;        ///< Included in `replicas`.
  uint64_t replicas_before = 0; ///< When the node began to drain.
  storage_record storage{};
  node_absence absence = node_absence::none;
  node_traits traits{};

  /// Whether it may be given new replicas, as far as its disk goes.
  [[nodiscard]] bool has_room() const { return !storage.is_full && !traits.is_short_of_space; }
  /// The node was given an id, and hasn't been heard of since.
  [[nodiscard]] bool is_expected() const {
    return has_joined && state == node_state::joining && replicas == 0;
  }
  [[nodiscard]] bool stays() const { return state <= node_state::active; }
};

/// What a node has reported about one of its replicas. Format 2.
enum class replica_state : uint8_t {
  intact,
  missing, ///< The node has lost the replica's log or votes, and hasn't caught up yet.
  dropped, ///< Of a group that is being deleted.
  /// Dropped, and its last configuration had the record's voters. A majority of such replicas keeps
  /// all the others from committing anything.
  dropped_as_voter,
  leading, ///< Only in reports: the replica has won an election.
};

/// One replica of a group.
struct place {
  uint64_t node = 0;
  uint64_t since = 0;       ///< The revision that put it there: tells it from an earlier replica.
  bool is_arriving = false; ///< Not known as a voter while the move is under way.
  bool is_learner = false;  ///< As an operator wants it.
  replica_state state = replica_state::intact;
  uint64_t founder_storage = 0; ///< The only data directory that may found the group. Format 2.

  [[nodiscard]] bool is_voter() const { return !is_learner && !is_arriving; }
};

enum class group_state : uint8_t {
  open,
  closed,
  held,     ///< Closed for callers, but its replicas run: for a backup.
  deleting, ///< Until too few replicas are left to acknowledge anything. Format 2.
};

/// What a group waits for before it takes commands. Format 2.
enum class group_phase : uint8_t {
  running,
  founding,   ///< Its first election. It has acknowledged nothing.
  importing,  ///< Its only node loads a backup. It has acknowledged nothing.
  recovering, ///< Its only node makes itself the only voter.
};

/// Format 2.
struct group_history {
  group_phase phase = group_phase::running;
  uint64_t founded_at = 0;   ///< The revision that ended `founding`; 0: before format 2.
  uint64_t recovered_at = 0; ///< The revision of the last recovery, or import with `holds_calls`.
  /// The catalog has lost a part of its log, so the group may be on other nodes than `places`.
  bool is_unverified = false;

  friend bool operator==(const group_history&, const group_history&) = default;
};

struct group_record {
  uint64_t generation = 0;
  uint64_t revision = 0; ///< Of the record's last change.
  group_state state = group_state::open;
  uint64_t replicas = 0;      ///< Voters that the group should have.
  uint64_t configuration = 0; ///< The number of the one that `places` was last compared with.
  std::vector<place> places{};
  std::vector<uint64_t> founders{}; ///< The group's first voters. The first of them campaigns.
  node_set wanted{}; ///< The voters after the move that is under way; empty: none is.
  std::map<std::string, uint64_t> settings{};
  group_history history{};
  node_set chosen{}; ///< The user wants a replica on each of these nodes. Format 3.

  [[nodiscard]] bool is_moving() const { return !wanted.empty(); }
  [[nodiscard]] bool needs_repair() const {
    return std::any_of(places.begin(), places.end(),
                       [](const place& x) { return x.state == replica_state::missing; });
  }
  /// Whether the replicas are open. Those of a closed group are while it moves or is repaired.
  [[nodiscard]] bool runs() const {
    return state != group_state::deleting
           && (state != group_state::closed || is_moving() || needs_repair()
               || history.phase == group_phase::recovering);
  }
  /// Handles are bound to this number. A recovery changes it, because sessions may have been lost.
  [[nodiscard]] uint64_t incarnation() const {
    return history.recovered_at == 0 ? generation
                                     : directory_mark_of(generation) + history.recovered_at;
  }
  [[nodiscard]] const place* on(uint64_t node) const {
    const auto found =
      std::find_if(places.begin(), places.end(), [node](const place& x) { return x.node == node; });
    return found == places.end() ? nullptr : &*found;
  }
  [[nodiscard]] node_set voters() const {
    node_set found;
    for (const auto& x : places)
      if (x.is_voter())
        found.insert(x.node);
    return found;
  }
};

/// What new groups of a kind get, unless their own options differ. Format 3.
struct kind_settings {
  uint64_t replicas = 0; ///< 0: the usual number.
  std::map<std::string, uint64_t> settings{};
};

/// A node has been told that it may stop, and counts as stopped. Format 4.
struct stop_reservation {
  uint64_t storage = 0; ///< With `boot`, the start of the node that has asked.
  uint64_t boot = 0;
  uint64_t duration_ms = 0;
  /// Counts the cluster's reservations and renewals. In a request: the last one that its sender
  /// saw.
  uint64_t number = 0;
};

/// All of the catalog but the groups: small enough to be passed around as a whole.
struct node_list {
  /// Commands had other rules in the formats below it. Those above it only add members.
  static constexpr uint32_t first_format_with_current_rules = 3;

  uint64_t founding = 0; ///< Of the cluster that these are the nodes of.
  std::map<uint64_t, node_record> nodes{};
  node_set removed{};
  uint64_t highest_id = 0; ///< That a node ever had.
  uint64_t moving = 0;     ///< Number of groups.
  std::string obstacle{};  ///< What keeps a replica from moving, for people.
  /// Revisions behind the first number and up to the second: a lost majority may have used them.
  std::map<uint64_t, uint64_t> skipped{};

  uint32_t format = 1;
  uint64_t repairing = 0; ///< Number of groups with a missing replica.
  uint64_t deleting = 0;  ///< Number of groups.
  /// Generations from skipped revisions that were adopted and then deleted.
  std::set<uint64_t> deleted_after_adoption{};

  // Format 3:
  bool is_balance_paused = false;
  std::map<std::string, kind_settings> kind_defaults{};

  // Format 4:
  std::map<uint64_t, stop_reservation> reservations{}; ///< By node.
  uint64_t last_reservation = 0;
  // Format 5:
  std::set<std::string> paused_destinations{};
  /// The revision at which an operator has last released the outside calls of restored groups.
  uint64_t calls_released_at = 0;
  // Format 6:
  issuer_record users{};
  /// The nodes of format 5 that have yet to say whether they have had end users, while `users` is
  /// empty.
  node_set undeclared_nodes{};
  /// The revision of the last `hold_calls`. Stored in version 7, whatever the format is.
  uint64_t calls_held_at = 0;

  [[nodiscard]] const node_record* find(uint64_t node) const {
    const auto found = nodes.find(node);
    return found == nodes.end() ? nullptr : &found->second;
  }
  [[nodiscard]] bool has_skipped(uint64_t revision) const {
    return std::any_of(skipped.begin(), skipped.end(), [revision](const auto& x) {
      return x.first < revision && revision <= x.second;
    });
  }
  /// Whether a placed group that has no record may have had one in the lost part of the log.
  [[nodiscard]] bool may_have_lost(uint64_t generation) const {
    return has_skipped(revision_of(generation)) && !deleted_after_adoption.contains(generation);
  }
  [[nodiscard]] bool stays(uint64_t node) const {
    return find(node) != nullptr && find(node)->stays();
  }
  [[nodiscard]] bool is_gone(uint64_t node) const {
    return find(node) == nullptr || find(node)->absence == node_absence::gone;
  }
};

/// Whether the catalog wants to hear of this committed configuration of a group.
inline bool is_news(const node_list& all, const group_record* known, uint64_t generation,
                    uint64_t configuration) {
  if (known == nullptr)
    return !is_placed(generation) || (all.format >= 2 && all.may_have_lost(generation));
  if (known->generation != generation) // The lost part of the log may have begun the name again.
    return known->history.is_unverified && known->generation < generation
           && all.may_have_lost(generation);
  return known->configuration < configuration && known->state != group_state::deleting
         && known->history.phase != group_phase::recovering;
}

inline std::string node_name(uint64_t id) { return "node " + std::to_string(id); }

} // namespace caucus::cluster
