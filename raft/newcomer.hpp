#pragma once

#include "raft/entry.hpp"

#include <algorithm>
#include <limits>
#include <optional>

namespace caucus::raft {

/// In place of a vote: the replica has forgotten what it promised, and votes for nobody, in any
/// term.
inline constexpr node_id forgotten_vote{std::numeric_limits<uint64_t>::max()};

/// A replica that began with nothing, and may have taken the place of one whose disk is lost. What
/// that one promised is forgotten, so it doesn't vote as others do (newcomers.cpp).
struct newcomer {
  /// What is known of another voter.
  struct other {
    node_id id;
    bool is_empty = false;     ///< It showed an empty log;
    bool has_entries = false;  ///< or one that isn't.
    term_t term;               ///< That it was in then.
    uint32_t silent_ticks = 0; ///< Since it could be reached.
  };

  std::vector<other> others;
  bool may_found = true;    ///< As `reached` has said last.
  index_t cleared_by;       ///< Our notice in the log: it votes once that is committed. 0: none.
  term_t notice_term;       ///< Of the leader that was given notice last,
  term_t taken_in;          ///< and of the one that has accepted it.
  uint64_t notice_tick = 0; ///< From then on it may be given another one,
  uint64_t look_tick = 0;   ///< and the other voters be asked what they have.

  [[nodiscard]] other& of(node_id id) {
    const auto known =
      std::find_if(others.begin(), others.end(), [id](const auto& x) { return x.id == id; });
    return known != others.end() ? *known : others.emplace_back(other{.id = id});
  }
  [[nodiscard]] const other* find(node_id id) const {
    const auto known =
      std::find_if(others.begin(), others.end(), [id](const auto& x) { return x.id == id; });
    return known != others.end() ? &*known : nullptr;
  }
};

/// The payload of an internal entry by which a newcomer tells all replicas of itself. Where it
/// stands in the log, whoever led knew of the newcomer.
struct newcomer_notice {
  node_id node;
  directory_id directory; ///< These two tell it from other replicas of this node, before and after.
  replica_uid replica;

  friend bool operator==(const newcomer_notice&, const newcomer_notice&) = default;
};

shared_bytes encode(const newcomer_notice& x);
/// Nothing if the entry is for anything else.
std::optional<newcomer_notice> find_notice(const command& x);

} // namespace caucus::raft
