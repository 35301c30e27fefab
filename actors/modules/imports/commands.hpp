#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"

namespace caucus::commands {

inline constexpr own_command import_actors{35}; ///< `import_batch`

} // namespace caucus::commands

namespace caucus::data {

/// An actor is imported as its elements, and then its state in one or more pieces.
struct import_item {
  enum class part : uint8_t { element, piece_of_state, end_of_state };

  // Both are used from feature level 15 on.
  /// The elements of this collection are the actor's `portable_timer`s, by their ids.
  static constexpr uint32_t timers = UINT32_MAX;
  /// As the `key` of a state: the actor has no other timers than those that came with it.
  static constexpr std::string_view with_all_timers = "t";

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

} // namespace caucus::data
