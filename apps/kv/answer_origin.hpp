#pragma once

#include <cstdint>

namespace kv {

/// The fields of etcd's response header other than the revision.
struct answer_origin {
  uint64_t cluster = 0;
  uint64_t member = 0; ///< The id of the node that answers.
  uint64_t term = 0;
};

} // namespace kv
