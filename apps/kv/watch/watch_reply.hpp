#pragma once

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/store/record.hpp"

#include <string_view>
#include <vector>

namespace kv {

struct watch_event {
  bool is_delete = false;
  record_ptr current;    ///< For a deleted key, has only the key and the revision.
  record_ptr previous{}; ///< Set if the watch wants it and the key existed.
};

/// One message on a watch stream (etcd's `WatchResponse`). A message without events or flags is a
/// progress notification: all events up to its revision have been sent.
struct watch_reply {
  /// The id in messages about the whole stream, or about a watch that couldn't be created.
  static constexpr int64_t no_id = -1;

  answer_origin origin;
  int64_t revision = 0;
  int64_t id = no_id;
  bool is_created = false;
  bool is_canceled = false;
  std::string_view reason{}; ///< Why the watch was canceled. Must point to a string literal.
  int64_t compacted = 0;     ///< If canceled by compaction: the oldest readable revision.
  std::vector<watch_event> events{};
  bool is_fragment = false; ///< Whether the next message has more events of the same revision.
};

} // namespace kv
