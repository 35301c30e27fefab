#pragma once

#include "actors/outside/destination.hpp"
#include "persistence/disk/saved_text.hpp"

namespace caucus::outside {

inline constexpr size_t destination_file_bytes_max = size_t{1} << 20;

/// The error names the line, and quotes no value. An answer has to fit into a command of
/// `proposal_bytes_max`.
result<destination_map> parse_destinations(const saved_text& file, uint64_t proposal_bytes_max);

} // namespace caucus::outside
