#pragma once

#include "persistence/log/last_segment.hpp"

#include <filesystem>

namespace caucus::persistence {

inline bool is_part_of_log(const std::string& file_name) {
  return parse_segment_name(file_name) || file_name == last_segment_file;
}

/// Whether a node has written its log to this directory. Takes no lock.
inline bool has_log(const std::filesystem::path& path) {
  std::error_code failed;
  for (std::filesystem::directory_iterator entry{path, failed}, end; !failed && entry != end;
       entry.increment(failed))
    if (is_part_of_log(entry->path().filename().string()))
      return true;
  return false;
}

} // namespace caucus::persistence
