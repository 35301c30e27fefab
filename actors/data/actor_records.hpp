#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/records/record_store.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space actor{'a'};

} // namespace caucus::key_spaces

namespace caucus::data {

inline std::string key_of_actor(std::string_view name) {
  return messaging::make_key(key_spaces::actor).append(name);
}

/// Visits names and stored states from `first` on, until `visit` returns false. Returns whether it
/// has reached the end.
inline bool
scan_actors(const records::record_store& table, std::string_view first,
            const std::function<bool(std::string_view name, std::string_view state)>& visit) {
  bool goes_on = true;

  table.scan_prefix(
    key_of_actor({}), [&](auto key, auto value) { return goes_on = visit(key.substr(1), value); },
    key_of_actor(first));
  return goes_on;
}

} // namespace caucus::data
