#include "actors/admin/metrics/metrics_process.hpp"

#include <filesystem>
#include <fstream>
#include <sys/resource.h>
#include <unistd.h>

namespace caucus {

namespace {

double in_seconds(const timeval& x) {
  constexpr double microsecond = 1e-6;
  return static_cast<double>(x.tv_sec) + microsecond * static_cast<double>(x.tv_usec);
}

std::optional<uint64_t> find_resident_bytes() {
  std::ifstream pages{"/proc/self/statm"};
  uint64_t all = 0;
  uint64_t resident = 0;
  if (!(pages >> all >> resident))
    return std::nullopt;
  return resident * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
}

std::optional<uint64_t> count_open_files() {
  uint64_t all = 0;
  std::error_code failed;
  for (std::filesystem::directory_iterator x{"/proc/self/fd", failed}, end; !failed && x != end;
       x.increment(failed))
    ++all;
  if (failed || all == 0)
    return std::nullopt;
  return all - 1; // Without the one that looks.
}

} // namespace

metrics_process metrics_process::look() {
  metrics_process told{.resident_bytes = find_resident_bytes(), .open_files = count_open_files()};
  rusage used{};
  if (::getrusage(RUSAGE_SELF, &used) == 0)
    told.cpu_seconds = in_seconds(used.ru_utime) + in_seconds(used.ru_stime);
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) == 0)
    told.open_files_max = files.rlim_cur;
  return told;
}

} // namespace caucus
