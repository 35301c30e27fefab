#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"

namespace caucus::commands {

inline constexpr own_command export_actors{39}; ///< A query: `export_query`

} // namespace caucus::commands

namespace caucus::data {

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

} // namespace caucus::data
