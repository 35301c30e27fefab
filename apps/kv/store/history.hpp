#pragma once

#include "apps/kv/store/record.hpp"

#include <caucus/shared_map.hpp>

#include <algorithm>
#include <vector>

namespace kv {

/// What a revision did to one key.
struct change {
  record_ptr before; ///< None: the key didn't exist.
  record_ptr after;  ///< None: it was deleted.

  [[nodiscard]] const std::string& key() const { return (after ? after : before)->key; }
};

/// All that one command changed, in the order of its operations.
struct revision_changes {
  int64_t time_ms = 0; ///< By the log.
  std::vector<change> changes;
};

using history = caucus::shared_map<int64_t, revision_changes>;

/// A revision can be read for `history_ms` after it was superseded, and for this long beyond that.
/// An idle watcher hears of its progress at least as often, so it may be away for all `history_ms`.
constexpr int64_t progress_period_ms(int64_t history_ms) {
  return std::min<int64_t>(history_ms / 4, 600'000);
}

} // namespace kv
