#pragma once

#include "apps/kv/store/record.hpp"

#include <caucus/shared_map.hpp>

#include <algorithm>
#include <vector>

namespace kv {

/// What a revision did to one key.
struct change {
  record_ptr before; ///< Null if the key didn't exist.
  record_ptr after;  ///< Null if the key was deleted.

  [[nodiscard]] const std::string& key() const { return (after ? after : before)->key; }
};

/// The changes of one revision, in the order of the operations that made them.
struct revision_changes {
  int64_t time_ms = 0; ///< The command's time in the log.
  std::vector<change> changes;
};

/// The changes of each revision, indexed by revision.
using history = caucus::shared_map<int64_t, revision_changes>;

/// The longest interval between progress notifications for an idle watch. A superseded revision
/// stays readable for `history_ms` plus this period, so a client can be disconnected for all of
/// `history_ms` and still resume its watch.
constexpr int64_t progress_period_ms(int64_t history_ms) {
  return std::min<int64_t>(history_ms / 4, 600'000);
}

} // namespace kv
