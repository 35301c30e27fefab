#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"

namespace caucus::commands {

inline constexpr own_command search{36};     ///< A query: `index_query`
inline constexpr own_command read_match{37}; ///< A query: `match_query`
inline constexpr own_command refill_indexes{40};

} // namespace caucus::commands

namespace caucus::data {

/// The refusal of a search by a new shard, which has its indexes only with its first version.
inline constexpr char kind_starting_code[] = "kind_starting";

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

} // namespace caucus::data
