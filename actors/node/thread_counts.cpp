#include "actors/node/thread_counts.hpp"

#include <algorithm>
#include <fstream>
#include <sched.h>
#include <thread>

namespace caucus {

namespace {

uint64_t usable_cores() {
  cpu_set_t allowed{};
  uint64_t cores = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
                     ? static_cast<uint64_t>(CPU_COUNT(&allowed))
                     : std::thread::hardware_concurrency();
  constexpr std::string_view version_2 = "0::/";
  std::ifstream groups{"/proc/self/cgroup"};
  for (std::string line; std::getline(groups, line);)
    if (line.starts_with(version_2))
      cores = std::min(
        cores, cpu_quota_of("/sys/fs/cgroup", line.substr(version_2.size())).value_or(cores));
  return cores;
}

} // namespace

std::optional<uint64_t> cpu_quota_of(const std::filesystem::path& mount,
                                     std::filesystem::path group) {
  std::optional<uint64_t> lowest;
  for (;; group = group.parent_path()) {
    uint64_t quota_us = 0; // Without a quota, the file has the word "max" here.
    uint64_t period_us = 0;
    if (std::ifstream file{mount / group / "cpu.max"};
        file >> quota_us >> period_us && period_us != 0)
      lowest = std::min(lowest.value_or(UINT64_MAX), (quota_us + period_us - 1) / period_us);
    if (!group.has_relative_path())
      return lowest;
  }
}

thread_counts count_threads(const node_options& options, bool is_simulated) {
  const uint64_t cores = options.cores != 0 || is_simulated ? options.cores : usable_cores();
  // With these shares, all threads are about equally busy. More would only make batches smaller.
  const auto one_for = [cores](uint64_t each) {
    return std::clamp<uint64_t>(cores, each, 64) / each;
  };
  return {.consensus = options.workers != 0 ? options.workers : one_for(5),
          .machines = one_for(8),
          .http = one_for(4)};
}

} // namespace caucus
