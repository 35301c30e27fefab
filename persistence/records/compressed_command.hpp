#pragma once

#include "base/result.hpp"
#include "raft/entry.hpp"

namespace caucus::persistence {

// The payload of an entry of kind `compressed` (docs/adr/0029):
//
//     0        1                 5
//     | method | original bytes | LZ4 block ...

/// No larger command is compressed, and no payload expands to more.
inline constexpr size_t expanded_bytes_max = size_t{4} << 20;

/// Compresses a command of kind `command`, if that saves at least an eighth of its payload.
void compress(raft::command& x);

/// The payload as it was proposed, whatever the kind. `malformed` or `version_mismatch` if a
/// compressed one doesn't expand.
result<shared_bytes> original_payload(const raft::command& x);

} // namespace caucus::persistence
