#pragma once

#include "actors/node/startup/new_cluster.hpp"

namespace caucus {

/// As `restore_backups`, from the folder of a whole cluster. Every founder places the groups in the
/// same way, takes those that fall to it, and writes the commands that placed them as the first
/// entries of a new catalog.
result<bool> restore_cluster(persistence::directory& dir, const node_options& options,
                             const persistence::wal_options& how, logger& log, uint64_t seed);

/// That takes more than one write. An error if the node ended between them.
result<void> check_not_half_restored(const persistence::wal_recovery& found,
                                     const std::string& path);

} // namespace caucus
