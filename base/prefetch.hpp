#pragma once

#include <cstddef>

namespace caucus {

/// Asks the CPU to load one cache line.
inline void prefetch_line(const void* at) noexcept {
  __builtin_prefetch(at);
  // GCC takes a loop or a function that only prefetches for one without effect, and removes it.
  asm volatile("");
}

/// Asks the CPU to load these bytes into its cache, all at the same time. With thousands of groups,
/// none of a group's data is there when its turn comes, and the misses would wait for each other.
/// Reads nothing, so the bytes may belong to another thread.
inline void prefetch(const void* first, size_t bytes) noexcept {
  constexpr size_t line_bytes = 64;
  const auto* const at = static_cast<const char*>(first);
  for (size_t offset = 0; offset < bytes; offset += line_bytes)
    prefetch_line(at + offset);
  if (bytes > 0)
    prefetch_line(at + bytes - 1);
}

/// The same for a whole object. Null is allowed.
template <class T>
void prefetch(const T* object) noexcept {
  if (object != nullptr)
    prefetch(object, sizeof(T));
}

/// The same for the members of an object from `first` up to `end`, which isn't included.
inline void prefetch_between(const void* first, const void* end) noexcept {
  prefetch(first,
           static_cast<size_t>(static_cast<const char*>(end) - static_cast<const char*>(first)));
}

} // namespace caucus
