#pragma once

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/store/record.hpp"

#include <string_view>
#include <vector>

namespace kv {

struct watch_event {
  bool is_delete = false;
  record_ptr now;        ///< Of a deleted key: the key and the revision alone.
  record_ptr previous{}; ///< If it was wanted and there was one.
};

/// One message of a stream of watches. If it says nothing else, then that all events up to its
/// revision were sent.
struct watch_reply {
  /// Instead of an id: the whole stream, or a watch that wasn't made.
  static constexpr int64_t no_id = -1;

  answer_origin from;
  int64_t revision = 0;
  int64_t id = no_id;
  bool is_created = false;
  bool is_canceled = false;
  std::string_view reason{}; ///< Why it is canceled; a literal.
  int64_t compacted = 0;     ///< Or: the oldest revision that is known.
  std::vector<watch_event> events{};
  bool is_fragment = false; ///< The next message has more events.
};

} // namespace kv
