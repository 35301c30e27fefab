#pragma once

// How much of their logs a node's groups keep in memory.

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace caucus {

/// For one of so many groups. What peers still lack is read from the disk once there is more of it.
constexpr uint64_t tail_bytes_max_of(size_t groups) {
  return std::max<uint64_t>((uint64_t{512} << 20) / std::max<size_t>(groups, 1), 128 << 10);
}

/// Of entries that nobody waits for, while so many groups are awake. They spare a new leader some
/// reads from the disk. Many groups keep none: an entry that has left the CPU's caches is expensive
/// to free.
constexpr uint64_t tail_bytes_kept_of(size_t awake) {
  const auto share = (uint64_t{2} << 20) / std::max<size_t>(awake, 1);
  return share < (16 << 10) ? 0 : std::min<uint64_t>(share, 256 << 10);
}

} // namespace caucus
