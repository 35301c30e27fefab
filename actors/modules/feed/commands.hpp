#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"

namespace caucus::commands {

inline constexpr own_command configure_feed{34}; ///< `feed_settings`
inline constexpr own_command read_feed{38};      ///< A query: `feed_query`
/// The bytes that a shard's feed keeps. 0 leaves them as they are. From feature level 15 on.
inline constexpr own_command limit_feed{45};

} // namespace caucus::commands

namespace caucus::data {

/// In a command, 0 leaves a limit as it is.
struct feed_settings {
  bool is_on = false;
  uint64_t keep_seconds = 0;
  uint64_t keep_changes = 0; ///< In each shard.
};

template <class F>
auto inspect(F& f, feed_settings& x) {
  return f(x.is_on, x.keep_seconds, x.keep_changes);
}

/// How far a consumer has read one shard.
struct feed_position {
  uint64_t next = 0;    ///< The number of a change. 0 stands for the feed's end.
  uint64_t history = 0; ///< A hash of the entries that have made the earlier changes.
  /// While the present states are listed: the last name so far.
  std::optional<std::string> listed{};
};

template <class F>
auto inspect(F& f, feed_position& x) {
  return f(x.next, x.history, x.listed);
}

struct feed_query {
  feed_position from{};
  uint64_t bytes_max = 0;
  type_versions known{}; ///< To the reader, whose program may be older.
};

template <class F>
auto inspect(F& f, feed_query& x) {
  return f(x.from, x.bytes_max, x.known);
}

struct change {
  std::string actor{};
  std::optional<std::string> state{}; ///< Nothing: it was erased.
};

template <class F>
auto inspect(F& f, change& x) {
  return f(x.actor, x.state);
}

struct shard_feed_page {
  std::vector<change> changes{};
  feed_position end{};
  bool has_more = false;
};

template <class F>
auto inspect(F& f, shard_feed_page& x) {
  return f(x.changes, x.end, x.has_more);
}

} // namespace caucus::data
