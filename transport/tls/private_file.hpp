#pragma once

#include "base/secret_text.hpp"

#include <filesystem>
#include <string>

namespace caucus::tls {

/// The path of a file with secrets, for a message. People also give the file's content in its
/// place, so a text that doesn't look like a path is left out.
inline std::string shown_private_path(const std::string& path) {
  std::error_code ignored;
  const bool is_path = path.starts_with('/') || path.find('.') != std::string::npos
                       || std::filesystem::exists(path, ignored);
  return is_path ? path : std::string{hidden_text};
}

inline bool is_readable_by_everybody(const std::string& path) {
  using std::filesystem::perms;
  std::error_code failed;
  const auto status = std::filesystem::status(path, failed);
  return !failed && (status.permissions() & perms::others_read) != perms::none;
}

} // namespace caucus::tls
