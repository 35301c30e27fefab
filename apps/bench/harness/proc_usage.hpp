#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <sys/types.h>

namespace caucus::bench {

/// What /proc tells about processes, summed. A process that is gone counts as nothing.
struct proc_usage {
  uint64_t cpu_us = 0; ///< User and system, of all threads.
  double rss_mib = 0;
};

proc_usage read_usage(std::span<const pid_t> processes);

/// How many CPUs all that isn't this process has taken since this was made: other programs, the
/// kernel's own threads, the host of a virtual machine.
class cpu_of_others {
public:
  cpu_of_others();
  [[nodiscard]] double cpus() const;

private:
  std::chrono::steady_clock::time_point since_;
  uint64_t before_us_;
};

} // namespace caucus::bench
