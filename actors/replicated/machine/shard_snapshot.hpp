#pragma once

#include "actors/replicated/machine/machine_parts.hpp"

// The snapshot of a shard (docs/internals/typed-values.md), and the digest of the same content.
namespace caucus {

uint64_t digest_of_shard(const machine_parts& parts);
std::unique_ptr<snapshot_view> take_shard_view(const machine_parts& parts);
/// Adds what such a view has before the records.
void save_shard_heads(const machine_parts& parts, persistence::saved_state& into);
result<void> restore_shard(machine_parts& parts, snapshot_source& from);

/// Gives a new draft all that the shard has beside its records.
void copy_shard_heads(const machine_parts& from, machine_parts& draft);
/// Replicas that agree in it can copy the same outcomes. Unlike the digest, it includes what may
/// rightly differ between replicas that execute commands.
uint64_t fingerprint_of_shard(const machine_parts& parts);

} // namespace caucus
