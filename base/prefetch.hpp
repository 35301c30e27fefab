#pragma once

#include <cstddef>

namespace caucus {

/// Asks the CPU to load these bytes into its cache, all at the same time. With thousands of groups,
/// none of a group's data is there when its turn comes, and the misses would wait for each other.
/// Reads nothing, so the bytes may belong to another thread.
inline void prefetch(const void* first, size_t bytes) noexcept {
  constexpr size_t line_bytes = 64;
  const auto* const at = static_cast<const char*>(first);
  for (size_t offset = 0; offset < bytes; offset += line_bytes)
    __builtin_prefetch(at + offset);
  if (bytes > 0)
    __builtin_prefetch(at + bytes - 1);
}

/// The same for a whole object. Null is allowed.
template <class T>
void prefetch(const T* object) noexcept {
  if (object != nullptr)
    prefetch(object, sizeof(T));
}

} // namespace caucus
