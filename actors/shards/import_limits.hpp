#pragma once

#include <cstddef>

namespace caucus {

// Together, these two fit the body of an HTTP request.
inline constexpr size_t import_line_bytes_max = size_t{1792} << 10;
inline constexpr size_t import_block_bytes = size_t{256} << 10;

} // namespace caucus
