#pragma once

#include "persistence/log/wal_recovery.hpp"

#include <optional>

namespace caucus {

/// What a node's log says of the node itself. It is kept as identities of peers that there can't
/// be: node 0 has the feature level that the members have agreed on, the node's own
/// id the directory that this one took the place of, and `storage_version_key` the directory's
/// version.
struct own_records {
  uint16_t level = 0;
  /// As `own_past` has it.
  std::optional<directory_id> before;
  bool is_blank = false;        ///< No group here has a vote that counts.
  uint64_t storage_version = 0; ///< With the flags of disowning.hpp.
};

/// Takes them out of the peers that were found.
own_records take_own_records(persistence::wal_recovery& found, node_id self);

} // namespace caucus
