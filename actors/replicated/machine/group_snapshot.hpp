#pragma once

#include "actors/replicated/machine/machine_parts.hpp"

// The snapshot of a plain group (docs/internals/typed-values.md), and the digest of the same
// content.
namespace caucus {

uint64_t digest_of_group(const machine_parts& parts);
std::unique_ptr<snapshot_view> take_group_view(const machine_parts& parts);
result<void> restore_group(machine_parts& parts, snapshot_source& from);

} // namespace caucus
