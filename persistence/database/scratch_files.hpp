#pragma once

#include "persistence/disk/file.hpp"

#include <atomic>

namespace caucus::persistence {

/// Scratch files lose their names at once. A start removes those that a crash has left.
inline constexpr std::string_view scratch_prefix = "scratch-";

/// An empty file, whose blocks are freed when it is closed. The directory is a weak pointer, so
/// that a node's stop releases its lock.
inline result<std::unique_ptr<file>> make_scratch_file(const std::weak_ptr<directory>& in) {
  static std::atomic<uint64_t> count{0};
  const auto dir = in.lock();
  if (!dir)
    return error{errc::stopping, "the node is stopped"};
  const auto name = std::string{scratch_prefix} + std::to_string(++count) + ".tmp";
  auto made = dir->create(name);
  if (made)
    static_cast<void>(dir->remove(name)); // Otherwise the next start does.
  return made;
}

} // namespace caucus::persistence
