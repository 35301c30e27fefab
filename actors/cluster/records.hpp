#pragma once

#include "base/generation.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus::cluster {

// What the directory knows. All of it is on disk: enumerations are append only.

using node_set = std::set<uint64_t>;
using address_book = std::map<uint64_t, std::string>;

enum class node_state : uint8_t {
  joining, ///< It hasn't said yet what it can run.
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

struct node_record {
  std::string address{};
  node_state state = node_state::joining;
  /// The directory gave it its id. Other nodes are forgotten when an operator has taken them out of
  /// all groups, unless they offer kinds.
  bool has_joined = false;
  std::set<std::string> kinds{};
  uint64_t replicas = 0;
  uint64_t learners = 0;        ///< Of these.
  uint64_t replicas_before = 0; ///< When it began to drain.

  /// It was given an id, and hasn't been heard of since.
  [[nodiscard]] bool is_expected() const {
    return has_joined && state == node_state::joining && replicas == 0;
  }
  [[nodiscard]] bool stays() const { return state <= node_state::active; }
};

/// A replica's node.
struct place {
  uint64_t node = 0;
  uint64_t since = 0;       ///< The revision that put it there: tells it from an earlier replica.
  bool is_arriving = false; ///< By the move that is under way.
  bool is_learner = false;  ///< As an operator wants it.
};

enum class group_state : uint8_t {
  open,
  closed,
  held, ///< Closed for callers, but its replicas run: for a backup.
};

struct group_record {
  uint64_t generation = 0;
  uint64_t revision = 0; ///< Of its last change.
  group_state state = group_state::open;
  uint64_t replicas = 0;      ///< Voters that it should have.
  uint64_t configuration = 0; ///< The number of the one that `places` was last compared with.
  std::vector<place> places{};
  std::vector<uint64_t>
    founders{};      ///< The voters that a placed group began with; the first one campaigns.
  node_set wanted{}; ///< The voters after the move that is under way; empty: none is.
  std::map<std::string, uint64_t> settings{};

  [[nodiscard]] bool is_moving() const { return !wanted.empty(); }
  [[nodiscard]] bool runs() const { return state != group_state::closed || is_moving(); }
  [[nodiscard]] const place* on(uint64_t node) const {
    const auto found =
      std::find_if(places.begin(), places.end(), [node](const place& x) { return x.node == node; });
    return found == places.end() ? nullptr : &*found;
  }
  [[nodiscard]] node_set voters() const {
    node_set found;
    for (const auto& x : places)
      if (!x.is_learner && !x.is_arriving)
        found.insert(x.node);
    return found;
  }
};

/// All but the groups: small enough to be passed around as a whole.
struct roster {
  uint64_t founding = 0; ///< Of the cluster that these are the nodes of.
  std::map<uint64_t, node_record> nodes{};
  node_set removed{};
  uint64_t highest_id = 0; ///< That a node ever had.
  uint64_t moving = 0;     ///< Groups.
  std::string obstacle{};  ///< What keeps a replica from moving, for people.
  /// Revisions behind the first number and up to the second: a lost majority may have used them.
  std::map<uint64_t, uint64_t> skipped{};

  [[nodiscard]] const node_record* find(uint64_t node) const {
    const auto found = nodes.find(node);
    return found == nodes.end() ? nullptr : &found->second;
  }
  [[nodiscard]] bool has_skipped(uint64_t revision) const {
    return std::any_of(skipped.begin(), skipped.end(), [revision](const auto& x) {
      return x.first < revision && revision <= x.second;
    });
  }
  [[nodiscard]] bool stays(uint64_t node) const {
    return find(node) != nullptr && find(node)->stays();
  }
};

/// Whether the directory wants to hear of this committed configuration of a group.
inline bool is_news(const group_record* known, uint64_t generation, uint64_t configuration) {
  return known == nullptr ? !is_placed(generation)
                          : known->generation == generation && known->configuration < configuration;
}

/// `account` of `account/alice`.
inline std::string kind_of(const std::string& group) { return group.substr(0, group.find('/')); }

inline std::string node_name(uint64_t id) { return "node " + std::to_string(id); }

} // namespace caucus::cluster
