#include "persistence/disk/origin_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <fstream>

namespace caucus::persistence {

namespace {

/// It has no device number, which can change with a reboot.
std::string identity_of_file(const std::string& path) {
  struct statx status = {};
  ::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &status);
  const auto created = (status.stx_mask & STATX_BTIME) != 0 ? status.stx_btime : statx_timestamp{};
  return std::to_string(status.stx_ino) + " " + std::to_string(created.tv_sec) + "."
         + std::to_string(created.tv_nsec);
}

} // namespace

origin_file::origin_file(const std::string& directory) : path_{directory + "/origin"} {
  std::ifstream file{path_};
  std::string recorded;
  if (std::getline(file, recorded).good()) // A crash may have left less than a line.
    is_copy_ = recorded != identity_of_file(path_);
  else
    accept_as_original();
}

void origin_file::accept_as_original() {
  std::ofstream file{path_};
  file << identity_of_file(path_) << '\n';
  is_copy_ = false;
}

} // namespace caucus::persistence
