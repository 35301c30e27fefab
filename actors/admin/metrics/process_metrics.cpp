#include "actors/admin/metrics/process_metrics.hpp"

#include <filesystem>
#include <fstream>
#include <sys/resource.h>
#include <unistd.h>

namespace caucus {

namespace {

double in_seconds(const timeval& time) {
  constexpr double microsecond = 1e-6;
  return static_cast<double>(time.tv_sec) + microsecond * static_cast<double>(time.tv_usec);
}

std::optional<uint64_t> find_resident_bytes() {
  std::ifstream pages{"/proc/self/statm"};
  uint64_t total = 0;
  uint64_t resident = 0;
  if (!(pages >> total >> resident))
    return std::nullopt;
  return resident * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
}

std::optional<uint64_t> count_open_files() {
  uint64_t count = 0;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry{"/proc/self/fd", failed}, end;
       !failed && entry != end; entry.increment(failed))
    ++count;
  if (failed || count == 0)
    return std::nullopt;
  return count - 1; // Excludes the iterator's own descriptor.
}

} // namespace

process_metrics process_metrics::read() {
  process_metrics measured{.resident_bytes = find_resident_bytes(),
                           .open_files = count_open_files()};
  rusage used{};
  if (::getrusage(RUSAGE_SELF, &used) == 0)
    measured.cpu_seconds = in_seconds(used.ru_utime) + in_seconds(used.ru_stime);
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) == 0)
    measured.open_files_max = files.rlim_cur;
  return measured;
}

} // namespace caucus
