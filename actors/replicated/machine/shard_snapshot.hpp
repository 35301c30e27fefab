#pragma once

#include "actors/replicated/machine/machine_parts.hpp"

// The snapshot of a shard (docs/internals/typed-values.md), and the digest of the same content.
namespace caucus {

uint64_t digest_of_shard(const machine_parts& parts);
std::unique_ptr<snapshot_view> take_shard_view(const machine_parts& parts);
result<void> restore_shard(machine_parts& parts, snapshot_source& from);

} // namespace caucus
