#pragma once

#include <cstddef>

namespace caucus {

/// A page of an export with such a line fits a frame between nodes.
inline constexpr size_t import_line_bytes_max = size_t{4} << 20;
inline constexpr size_t import_block_bytes = size_t{256} << 10;
/// The tool sends a line with the rest of its block.
inline constexpr size_t import_body_bytes_max = import_line_bytes_max + import_block_bytes;

} // namespace caucus
