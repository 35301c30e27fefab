#pragma once

#include "apps/kv/store/interval.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace kv {

struct watch_create {
  int64_t id = 0; ///< 0: any.
  interval keys;
  int64_t start_revision = 0; ///< 0: from now on.
  bool sees_puts = true;
  bool sees_deletes = true;
  bool wants_previous = false;
  bool wants_progress = false;  ///< A message from time to time when nothing happens.
  bool takes_fragments = false; ///< A large message comes in parts.
  bool has_unknown_filter = false;
};

/// A watch without a key begins with the lowest one.
inline interval watched_interval(std::string key, std::string_view range_end) {
  return interval_of(key.empty() ? std::string(1, '\0') : std::move(key), range_end);
}

struct watch_cancel {
  int64_t id = 0;
};

struct watch_progress {};

/// What a client says in a stream of watches.
using watch_request = std::variant<watch_create, watch_cancel, watch_progress>;

/// The body is one JSON object after the other; `wrong` gets the first mistake's text.
std::vector<watch_request> read_watch_requests(const std::string& body, std::string& wrong);

} // namespace kv
