#pragma once

#include "actors/upgrades/version_terms.hpp"
#include "caucus/snapshot.hpp"

// Moves the state of a plain group to and from a snapshot, without a copy of its bytes.
namespace caucus::modules {

result<void> write_state(const state_operations& type, const void* state,
                         const type_versions* limits, archive_sink& into);

/// Holds a copy of the state, or the bytes of one that can't be copied. `terms` may be null.
std::unique_ptr<snapshot_view> take_state_view(const state_operations& type, const void* state,
                                               upgrades::terms_ptr terms);

/// Reads `from` to its end.
result<void> read_state(const state_operations& type, void* state, snapshot_source& from);

} // namespace caucus::modules
