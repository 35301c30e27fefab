#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"

namespace caucus::commands {

// Both are queries with an `export_query`.
inline constexpr own_command export_states{39}; ///< Below feature level 15. Gives an `export_page`.
inline constexpr own_command export_actors{
  46}; ///< Also with timers. Gives a `checked_export_page`.

} // namespace caucus::commands

namespace caucus::data {

struct export_position {
  std::string actor{}; ///< The first name that may be left.
  /// Of its state and timers, if some of its lines are exported already. Otherwise 0.
  uint64_t state_hash = 0;
  uint32_t collection = 0; ///< Its timers count as one more.
  std::string key{};       ///< The first that may be left in that collection.
  uint64_t format = 0;     ///< A hash of the layout that the first page had.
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

struct checked_export_page {
  export_page page{};
  std::map<std::string, uint64_t> left_out{}; ///< What the shard has besides. No count is 0.
};

template <class F>
auto inspect(F& f, checked_export_page& x) {
  return f(x.page, x.left_out);
}

} // namespace caucus::data
