#include "apps/bench/harness/run_directory.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <linux/magic.h>
#include <sstream>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>

namespace caucus::bench {

namespace {

namespace fs = std::filesystem;

/// The kernel's own name of the file system and what it is on (proc(5), mountinfo). The last mount
/// of a device number that matches is the visible one.
std::string name_file_system(const std::string& path) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0)
    return "unknown file system";
  auto device = std::to_string(major(about.st_dev)) + ":" + std::to_string(minor(about.st_dev));
  std::ifstream mounts{"/proc/self/mountinfo"};
  std::string found;
  for (std::string line; std::getline(mounts, line);) {
    std::istringstream words{line};
    std::string id, parent, number, word;
    words >> id >> parent >> number;
    if (number != device)
      continue;
    while (words >> word && word != "-") {
    }
    std::string type, source;
    words >> type >> source;
    found = type + " on " + source;
  }
  // In a changed root the mount may be out of sight: the number of its type has to do.
  struct statfs system {};
  if (found.empty() && ::statfs(path.c_str(), &system) == 0)
    found = std::format("{:#x} on {}", system.f_type, device);
  return found.empty() ? "unknown file system" : found;
}

void check_real_disk(const std::string& path) {
  struct statfs about {};
  if (::statfs(path.c_str(), &about) != 0)
    fail("{}: {}", path, std::strerror(errno));
  if (about.f_type == TMPFS_MAGIC || about.f_type == RAMFS_MAGIC)
    fail("--data: {} is on {}, which keeps files in memory, where a sync costs nothing; name a "
         "directory on a disk",
         path, name_file_system(path));
}

} // namespace

run_directory::run_directory(const std::string& parent, bool keep)
  : path_{fs::absolute(parent).string() + "/caucus-bench-XXXXXX"}, keep_{keep} {
  // The nearest directory that exists decides: a refusal has made nothing.
  auto existing = fs::absolute(parent);
  while (!fs::exists(existing) && existing.has_relative_path())
    existing = existing.parent_path();
  check_real_disk(existing.string());
  fs::create_directories(parent);
  if (::mkdtemp(path_.data()) == nullptr)
    fail("{}: {}", path_, std::strerror(errno));
}

run_directory::~run_directory() {
  std::error_code ignored; // What can't be removed stays, visibly, in the directory the user named.
  if (!keep_)
    fs::remove_all(path_, ignored);
}

std::string run_directory::file_system() const { return name_file_system(path_); }

} // namespace caucus::bench
