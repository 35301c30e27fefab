#pragma once

#include "actors/replicated/machine/machine_parts.hpp"

// What the snapshots of shards and of plain groups have in common (docs/internals/typed-values.md).
namespace caucus {

/// The bytes behind their length.
std::string encode_section(std::string_view bytes);
result<std::string> read_section(snapshot_source& from);
/// Reads piece by piece, because the size may be a lie.
result<std::string> read_bytes(snapshot_source& from, uint64_t size);

/// Writes `head`, and then the views that aren't null.
std::unique_ptr<snapshot_view> join_views(std::string head, std::unique_ptr<snapshot_view> first,
                                          std::unique_ptr<snapshot_view> second = nullptr);

/// The layout and the trace. Empty if the group has recorded no layout.
std::string save_layout(const machine_parts& parts);
/// Call this after `versions::restore_version`. Fails if this program would misread the snapshot.
result<void> restore_layout(machine_parts& parts, std::string_view saved);

// The records of all modules. Before them stands what the format calls the head of the messages:
// the counters and queues of mail, dead letters, timers, pauses and outside calls.

std::string save_messages_head(const machine_parts& parts);
result<void> restore_messages_head(machine_parts& parts, std::string_view saved);
/// False for a plain group that has nothing to store there.
bool has_records_section(const machine_parts& parts);
uint64_t digest_of_records(const machine_parts& parts);
std::unique_ptr<snapshot_view> take_records_view(const machine_parts& parts);
/// Reads what such a view has written, and no more.
result<void> restore_records(machine_parts& parts, snapshot_source& from,
                             const records::record_table::record_visitor& visit = {});
/// For a snapshot without that section.
void clear_records(machine_parts& parts);

} // namespace caucus
