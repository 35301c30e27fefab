#pragma once

#include "persistence/disk/file.hpp"

#include <atomic>

namespace caucus::persistence {

/// Scratch files lose their names at once. A start removes those that a crash has left.
inline constexpr std::string_view scratch_prefix = "scratch-";

/// An empty file, whose blocks are freed when it is closed.
inline result<std::unique_ptr<file>> make_scratch_file(directory& in) {
  static std::atomic<uint64_t> count{0};
  const auto name = std::string{scratch_prefix} + std::to_string(++count) + ".tmp";
  auto made = in.create(name);
  if (made)
    static_cast<void>(in.remove(name)); // Otherwise the next start does.
  return made;
}

/// It tries, because a quota doesn't show in the free space of the file system.
inline bool has_room_for(directory& in, uint64_t bytes) {
  const auto made = make_scratch_file(in);
  return made && (*made)->allocate(bytes);
}

} // namespace caucus::persistence
