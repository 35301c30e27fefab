#include "apps/bench/harness/proc_usage.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <unistd.h>

namespace caucus::bench {

namespace {

uint64_t tick_us() { return 1'000'000 / static_cast<uint64_t>(::sysconf(_SC_CLK_TCK)); }

/// proc(5), /proc/stat: user, nice, system, idle, iowait, irq, softirq, steal.
uint64_t read_others_us() {
  std::ifstream file{"/proc/stat"};
  std::string name;
  uint64_t ticks[8] = {};
  file >> name;
  for (auto& x : ticks)
    file >> x;
  const auto busy = ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6] + ticks[7];
  const pid_t self[] = {::getpid()};
  const auto own_us = read_usage(self).cpu_us;
  return std::max(busy * tick_us(), own_us) - own_us;
}

/// proc(5): fields 14 and 15 are utime and stime in clock ticks, 24 the resident pages. The name in
/// parentheses may contain anything, so counting starts behind the last ')'.
void add_stat_of(pid_t process, proc_usage& sum) {
  std::ifstream file{"/proc/" + std::to_string(process) + "/stat"};
  std::string line;
  if (!std::getline(file, line))
    return;
  std::istringstream fields{line.substr(line.rfind(')') + 1)};
  std::string skipped;
  uint64_t user = 0, system = 0, pages = 0;
  for (int field = 3; field < 14; ++field)
    fields >> skipped;
  fields >> user >> system;
  for (int field = 16; field < 24; ++field)
    fields >> skipped;
  fields >> pages;
  static const auto page_bytes = static_cast<double>(::sysconf(_SC_PAGESIZE));
  sum.cpu_us += (user + system) * tick_us();
  sum.rss_mib += static_cast<double>(pages) * page_bytes / (1 << 20);
}

} // namespace

proc_usage read_usage(std::span<const pid_t> processes) {
  proc_usage sum;
  for (auto process : processes)
    add_stat_of(process, sum);
  return sum;
}

cpu_of_others::cpu_of_others()
  : since_{std::chrono::steady_clock::now()}, before_us_{read_others_us()} {}

double cpu_of_others::cpus() const {
  const auto now_us = std::max(read_others_us(), before_us_); // Ticks are counted a little apart.
  const std::chrono::duration<double, std::micro> took = std::chrono::steady_clock::now() - since_;
  return static_cast<double>(now_us - before_us_) / took.count();
}

} // namespace caucus::bench
