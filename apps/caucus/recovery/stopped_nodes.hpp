#pragma once

#include "apps/caucus/recovery/recovery_plan.hpp"
#include "base/result.hpp"

namespace caucus_tool {

/// Reads the state of the replicas in a stopped node's data directory, or in a copy of it. Writes
/// nothing.
caucus::result<survivor> read_survivor(const std::string& directory);

/// Makes the node that owns this data directory the only member of all its groups, with effect from
/// its next start. Fails with `already_exists` if it is the only member already.
caucus::result<void> make_sole_member(const std::string& directory);

} // namespace caucus_tool
