#pragma once

#include "actors/context/node_context.hpp"
#include "persistence/database/database.hpp"
#include "persistence/disk/file.hpp"

namespace caucus {

/// For a stop: copies the states that are known to be only in deleted files, which can be read only
/// as long as the process lives. Waits for room on the disk.
result<void> copy_deleted_states(persistence::database& tables, persistence::directory& dir,
                                 const node_context& node);

} // namespace caucus
