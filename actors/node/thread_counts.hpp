#pragma once

#include "caucus/options.hpp"

#include <filesystem>

namespace caucus {

/// How many threads a node starts for each stage of a call.
struct thread_counts {
  uint64_t consensus = 1;
  uint64_t machines = 1;
  uint64_t http = 1;
};

/// A simulation ignores the machine that it runs on.
thread_counts count_threads(const node_options& options, bool is_simulated);

/// The lowest CPU quota of a version 2 control group and its ancestors, rounded up to whole cores.
/// `group` is relative to `mount`.
std::optional<uint64_t> cpu_quota_of(const std::filesystem::path& mount,
                                     std::filesystem::path group);

} // namespace caucus
