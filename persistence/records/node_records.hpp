#pragma once

#include "base/byte_io.hpp"
#include "base/result.hpp"
#include "membership/founding.hpp"
#include "persistence/records/group_descriptor.hpp"
#include "raft/persist_batch.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace caucus::persistence {

// Bodies of the small records (docs/internals/log-format.md, section 5). The group's id and the
// replica's uid are in the record's header. A decoder returns nothing unless the bytes are used up
// exactly.

std::optional<raft::hard_state> decode_hard_state(std::span<const std::byte> body);
/// The rest of a hard state or a checkpoint: the lag of the log's time, which is left out if it is
/// 0.
[[nodiscard]] bool decode_time_lag(byte_reader& in, raft::hard_state& into);

std::vector<std::byte> encode_body(const group_descriptor& x);
std::optional<group_descriptor> decode_group_descriptor(group_id group, replica_uid uid,
                                                        std::span<const std::byte> body);

std::vector<std::byte> encode_body(const group_tombstone& x);
std::optional<group_tombstone> decode_group_tombstone(group_id group,
                                                      std::span<const std::byte> body);

std::vector<std::byte> encode_body(const membership::founding& x);
std::optional<membership::founding> decode_founding(std::span<const std::byte> body);

/// The body of `set_apart`: why.
std::vector<std::byte> encode_text(std::string_view text);
std::optional<std::string> decode_text(std::span<const std::byte> body);

/// Bodies that are 64-bit numbers only: a truncation has one (the first index dropped), a peer's
/// identity two (node, directory), a forgotten peer one (node).
std::optional<std::vector<uint64_t>> decode_numbers(std::span<const std::byte> body, size_t count);

} // namespace caucus::persistence
