#pragma once

// What lets a newer program act like the older one that its group still runs (ADR 0043).

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace caucus {

/// Versions by the names that `caucus::versioned` gives to types.
using type_versions = std::map<std::string, uint32_t, std::less<>>;

/// Keeps the highest version of each name.
inline void note_version(type_versions& all, std::string_view name, uint32_t version) {
  if (const auto known = all.find(name); known != all.end())
    known->second = std::max(known->second, version);
  else
    all.emplace(name, version);
}

/// One value is read, and written again in versions that an older program knows.
struct conversion {
  type_versions limits{};
  type_versions found{}; ///< The versions that were read, including one that was too new.
  std::string bytes{};

  /// Whether a version that was read is above its limit.
  [[nodiscard]] bool has_lowered() const {
    return std::any_of(found.begin(), found.end(), [this](const auto& type) {
      const auto limit = limits.find(type.first);
      return limit != limits.end() && type.second > limit->second;
    });
  }
};

/// How a group's version restricts the handlers of this program. The sets hold hashes of names.
struct version_scope {
  uint32_t version = 1;
  type_versions limits{};            ///< Only the types that this program has in a newer version.
  std::set<uint32_t> new_handlers{}; ///< Messages that this program takes, and the group doesn't.
  std::set<uint32_t> new_sent{};     ///< Messages that this program sends, and the group doesn't.
  /// A handler's error undoes its command and keeps its code, and timers keep their names.
  bool undoes_refusals = false;
};

namespace handlers {

/// Adds the versioned types of a message's arguments, and returns its name.
using message_description = std::string (*)(type_versions& types);

/// The messages that the program's handlers send, to any actor, are a part of its version.
bool register_sent(message_description describe);

} // namespace handlers

} // namespace caucus
