#pragma once

#include "caucus/detail/type_versions.hpp"

#include <algorithm>
#include <set>

namespace caucus {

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

/// Set when a handler on this thread has sent a value that the group's version can't hold.
inline thread_local bool has_lost_field = false;
/// The same for its result.
inline thread_local bool has_lost_result = false;

/// How a group's version restricts the handlers of this program. The sets hold hashes of names.
struct version_scope {
  uint32_t version = 1;
  type_versions limits{};            ///< Only the types that this program has in a newer version.
  std::set<uint32_t> new_handlers{}; ///< Messages that this program takes, and the group doesn't.
  std::set<uint32_t> new_sent{};     ///< Messages that this program sends, and the group doesn't.
  /// A handler's error undoes its command and keeps its code, and timers keep their names.
  bool undoes_refusals = false;
};

} // namespace caucus
