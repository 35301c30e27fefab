#pragma once

// What lets a newer program act like the older one that its group still runs (ADR 0043).

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace caucus {

/// Versions by the names that `caucus::versioned` gives to types.
using type_versions = std::map<std::string, uint32_t, std::less<>>;

/// Keeps the highest version of each name. A template, so that only its callers compile the map.
template <class Versions>
void note_version(Versions& all, std::string_view name, uint32_t version) {
  if (const auto known = all.find(name); known != all.end())
    known->second = version > known->second ? version : known->second;
  else
    all.emplace(name, version);
}

namespace handlers {

/// Adds the versioned types of a message's arguments, and returns its name.
using message_description = std::string (*)(type_versions& types);

/// The messages that the program's handlers send, to any actor, are a part of its version.
bool register_sent(message_description describe);

} // namespace handlers

/// The version in which a type is written. Null sets no limit. It is a template so that only its
/// callers compile the map.
template <class Versions>
uint32_t limited_version(const Versions* limits, const char* name, uint32_t newest) {
  if (limits == nullptr || limits->empty())
    return newest;
  const auto limit = limits->find(std::string_view{name});
  if (limit == limits->end() || limit->second > newest)
    return newest;
  return limit->second == 0 ? 1 : limit->second;
}

} // namespace caucus
