#pragma once

#include <cstdint>
#include <optional>

namespace caucus {

/// The process's resource usage, as the operating system reports it. Reading it doesn't block.
struct process_metrics {
  double cpu_seconds = 0;
  std::optional<uint64_t> resident_bytes;
  std::optional<uint64_t> open_files;
  uint64_t open_files_max = 0;

  static process_metrics read();
};

} // namespace caucus
