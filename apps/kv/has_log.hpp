#pragma once

#include "persistence/records/segment_header.hpp"

#include <filesystem>

namespace kv {

/// Whether a node has written its log to this directory.
inline bool has_log(const std::filesystem::path& directory) {
  std::error_code failed;
  for (std::filesystem::directory_iterator file{directory, failed}, end; !failed && file != end;
       file.increment(failed))
    if (caucus::persistence::parse_segment_name(file->path().filename().string()))
      return true;
  return false;
}

} // namespace kv
