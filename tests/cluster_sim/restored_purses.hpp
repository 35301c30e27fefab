#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace caucus::cluster_sim {

/// Loads the backup files of all shards into machines of their own, delivers the messages that were
/// under way, and adds up the purses. Throws `violation` if a message can't be executed.
int64_t total_after_restore(const std::vector<std::string>& backups, uint64_t accounts);

} // namespace caucus::cluster_sim
