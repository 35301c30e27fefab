#pragma once

#include "base/result.hpp"

#include <filesystem>

namespace caucus::persistence {

/// The path itself if it exists, or else its nearest ancestor that does. The path is absolute.
std::filesystem::path nearest_existing(std::filesystem::path path);

/// Identifies the mounted file system that has this absolute path, or would have it. The text stays
/// the same across reboots, so it has no device number.
result<std::string> file_system_id(const std::filesystem::path& path);

/// Identifies a file within its file system, by its inode number and its time of creation. A copy
/// has another text, and a reboot changes nothing.
result<std::string> file_id(const std::filesystem::path& path);

} // namespace caucus::persistence
