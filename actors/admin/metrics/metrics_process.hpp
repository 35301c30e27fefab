#pragma once

#include <cstdint>
#include <optional>

namespace caucus {

/// What the operating system says of this process. Nothing is asked that could wait.
struct metrics_process {
  double cpu_seconds = 0;
  std::optional<uint64_t> resident_bytes;
  std::optional<uint64_t> open_files;
  uint64_t open_files_max = 0;

  static metrics_process look();
};

} // namespace caucus
