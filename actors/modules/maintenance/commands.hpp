#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command maintain{33}; ///< `maintenance_step`

} // namespace caucus::commands

namespace caucus::data {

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

} // namespace caucus::data
