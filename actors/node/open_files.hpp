#pragma once

#include "base/log.hpp"

#include <cstdint>
#include <string>
#include <sys/resource.h>

namespace caucus {

/// How many files this process may have open.
inline uint64_t open_files_limit() {
  rlimit files{};
  return ::getrlimit(RLIMIT_NOFILE, &files) == 0 ? files.rlim_cur : UINT64_MAX;
}

/// Warns if the limit is below `needed`. A node without descriptors can't write its log (E-08).
inline void check_open_files_limit(logger& log, uint64_t needed, const std::string& reason) {
  if (const auto limit = open_files_limit(); limit < needed)
    log.warning("event=few_open_files limit=" + std::to_string(limit) + " reason=\"" + reason
                + "\" action=\"raise the limit of this process to at least "
                + std::to_string(needed) + " (ulimit -n)\"");
}

} // namespace caucus
