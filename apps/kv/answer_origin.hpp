#pragma once

#include <cstdint>

namespace kv {

/// What each answer's header says beside the revision.
struct answer_origin {
  uint64_t cluster = 0;
  uint64_t member = 0; ///< The node that answers.
  uint64_t term = 0;
};

} // namespace kv
