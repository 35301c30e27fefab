#pragma once

#include "actors/message_state/formats.hpp"
#include "caucus/refusal.hpp"
#include "caucus/state_machine.hpp"

namespace caucus::data {

// The commands and queries for collections, indexes and feeds (docs/internals/typed-values.md).

inline constexpr size_t key_bytes_max = 1024;
inline constexpr size_t element_bytes_max = size_t{256} << 10;
inline constexpr size_t page_items_max = 1000;

/// The refusal of a search by a new shard, which has its indexes only with its first version.
inline constexpr char kind_starting_code[] = "kind_starting";

/// The first key after all that have this prefix. Empty if there is none.
inline std::string end_of_prefix(std::string prefix) {
  while (prefix.ends_with('\xff'))
    prefix.pop_back();
  if (!prefix.empty())
    prefix.back() = static_cast<char>(static_cast<uint8_t>(prefix.back()) + 1);
  return prefix;
}

/// The leader's command for work in the background. Each also trims the feed.
struct maintenance_step {
  uint32_t filled_index = 0; ///< 0: none.
  std::string last_actor{};  ///< The index is filled up to this name; to its end if that is empty.
  uint64_t freed_records =
    0; ///< The leader counts them, because sizes can differ between replicas.
};

template <class F>
auto inspect(F& f, maintenance_step& x) {
  return f(x.filled_index, x.last_actor, x.freed_records);
}

/// Asks for the entries [from, end) of an index. An empty `end` sets no bound.
struct index_query {
  uint32_t index = 0;
  std::string from{};
  std::string end{};
  uint64_t limit = 0;
};

template <class F>
auto inspect(F& f, index_query& x) {
  return f(x.index, x.from, x.end, x.limit);
}

struct index_entry {
  std::string bytes{}; ///< The key, and then the actor's name.
  uint16_t name_bytes = 0;

  [[nodiscard]] std::string name() const { return bytes.substr(bytes.size() - name_bytes); }
};

template <class F>
auto inspect(F& f, index_entry& x) {
  return f(x.bytes, x.name_bytes);
}

/// Runs a query if the index still has this entry. The answer is an optional result.
struct match_query {
  uint32_t index = 0;
  index_entry entry{};
  std::string request{}; ///< Without the actor's name.
  type_versions known{}; ///< To the reader, whose program may be older.
};

template <class F>
auto inspect(F& f, match_query& x) {
  return f(x.index, x.entry, x.request, x.known);
}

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

struct export_position {
  std::string actor{}; ///< The first name that may be left.
  /// Of its state, if some of its elements are exported already. Otherwise 0.
  uint64_t state_hash = 0;
  uint32_t collection = 0;
  std::string key{};   ///< The first that may be left in that collection.
  uint64_t format = 0; ///< A hash of the layout that the first page had.
};

template <class F>
auto inspect(F& f, export_position& x) {
  return f(x.actor, x.state_hash, x.collection, x.key, x.format);
}

struct export_query {
  export_position from{};
  uint64_t bytes_max = 0;
};

template <class F>
auto inspect(F& f, export_query& x) {
  return f(x.from, x.bytes_max);
}

struct export_page {
  std::string lines{};
  std::optional<export_position> next{};
};

template <class F>
auto inspect(F& f, export_page& x) {
  return f(x.lines, x.next);
}

/// An actor is imported as its elements, and then its state in one or more pieces.
struct import_item {
  enum class part : uint8_t { element, piece_of_state, end_of_state };

  uint64_t number = 0;        ///< Grows within a run.
  uint64_t earlier_items = 0; ///< Of the same actor.
  std::string actor{};
  part is = part::element;
  uint32_t collection = 0; ///< Its position among those that the group's version has.
  std::string key{};       ///< Empty in a list.
  std::string value{};
};

template <class F>
auto inspect(F& f, import_item& x) {
  return f(x.number, x.earlier_items, x.actor, x.is, x.collection, x.key, x.value);
}

struct import_batch {
  uint64_t run = 0; ///< Tells one import from another.
  bool replaces = false;
  type_versions types{}; ///< In which the values are written.
  std::vector<import_item> items{};
};

template <class F>
auto inspect(F& f, import_batch& x) {
  return f(x.run, x.replaces, x.types, x.items);
}

/// The actors of one run in one shard.
struct import_counts {
  uint64_t imported = 0;
  uint64_t kept = 0; ///< They existed, and weren't replaced.
};

template <class F>
auto inspect(F& f, import_counts& x) {
  return f(x.imported, x.kept);
}

/// A reply to any of these requests begins with a refusal's code, message and status.
template <class T>
shared_bytes encode_reply(const reply<T>& x) {
  refusal reason;
  if (const auto* refused = x.refused())
    reason = *refused;
  return shared_bytes::copy_of(
    messaging::encode(reason.code, reason.message, reason.status, x.value()));
}

template <class T>
std::optional<refusal> decode_reply(std::string_view bytes, T& value) {
  refusal reason;
  if (archive_reader{bytes}(reason.code, reason.message, reason.status, value))
    return refusal{"malformed", "a shard's answer doesn't decode", 500};
  return reason.code.empty() ? std::nullopt : std::optional{reason};
}

} // namespace caucus::data
