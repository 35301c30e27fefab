#pragma once

#include "apps/kv/store/interval.hpp"

#include <cstdint>
#include <string>
#include <variant>

namespace kv {

/// The options of a new watch (etcd's `WatchCreateRequest`).
struct watch_create {
  int64_t id = 0; ///< 0 lets the server choose an id.
  interval keys;
  int64_t start_revision = 0; ///< 0 means that the watch starts with the next change.
  bool wants_puts = true;
  bool wants_deletes = true;
  bool wants_previous = false;
  bool wants_progress = false;   ///< Asks for periodic progress notifications while idle.
  bool allows_fragments = false; ///< Allows a large revision to be split over several messages.
  bool has_unknown_filter = false;
};

/// Like `interval_of`, but an empty key stands for the lowest possible key.
inline interval watched_interval(std::string key, std::string_view range_end) {
  return interval_of(key.empty() ? std::string(1, '\0') : std::move(key), range_end);
}

struct watch_cancel {
  int64_t id = 0;
};

struct watch_progress {};

/// Who has sent requests on a watch stream.
struct watch_caller {
  std::string user{}; ///< Empty for an anonymous client.
  bool has_bad_token = false;
};

/// One request on a watch stream.
using watch_request = std::variant<watch_create, watch_cancel, watch_progress>;

} // namespace kv
