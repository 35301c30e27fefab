#pragma once

#include "caucus/detail/sent_rows.hpp"

namespace caucus {

/// What a node answers under the name `KIND/@`: the number of the kind's shards, for programs that
/// have no catalog.
using shard_count_actor = interface<caf::result<uint32_t>(caf::get_atom)>;

inline std::span<const handler_row> shard_count_rows() {
  using signatures = signatures_of<shard_count_actor, handlers::list>;
  return handlers::rows_of_sent(static_cast<signatures*>(nullptr));
}

} // namespace caucus
