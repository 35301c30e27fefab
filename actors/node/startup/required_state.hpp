#pragma once

#include "caucus/options.hpp"
#include "persistence/disk/file.hpp"
#include "persistence/log/wal_recovery.hpp"

namespace caucus {

/// For people: what is there.
std::string describe_state(const persistence::wal_recovery& found);

/// What the options demand of the directory, before anything is written there.
result<void> check_required_state(const persistence::wal_recovery& found,
                                  const node_options& options, const std::string& path);

/// Fails if the directory has states, but no log. A start would serve without them, and remove
/// them.
result<void> check_log_is_there(persistence::directory& dir);

/// What a node says that is to have state and has none.
error no_state_there(const std::string& directory);

} // namespace caucus
