#include "persistence/disk/descriptors.hpp"
#include "persistence/disk/posix_file.hpp"
#include "persistence/disk/replace_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <dirent.h>
#include <fcntl.h>
#include <format>
#include <fstream>
#include <sstream>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace caucus::persistence {

namespace {

constexpr const char* lock_name = "lock";

enum class access : uint8_t { change, look };

/// A directory on the real disk with its locks. Owns both descriptors, which hold one each.
class posix_directory final : public directory {
public:
  /// `lock` is -1 if there is no lock file: a copy, which no node runs on.
  posix_directory(std::string path, int descriptor, int lock, access how) noexcept
    : path_{std::move(path)}, descriptor_{descriptor}, lock_{lock}, how_{how} {}
  posix_directory(const posix_directory&) = delete;
  posix_directory& operator=(const posix_directory&) = delete;
  ~posix_directory() override {
    if (lock_ >= 0)
      ::close(lock_);
    ::close(descriptor_); // Releases the locks, as the end of the process does.
  }

  std::string path() const override { return path_; }
  result<std::vector<std::string>> list() override;
  result<std::unique_ptr<file>> open(std::string_view name) override {
    return open_file(name, how_ == access::look ? O_RDONLY : O_RDWR, "cannot open");
  }
  result<std::unique_ptr<file>> create(std::string_view name) override {
    if (how_ == access::look)
      return refusal_to_change();
    return open_file(name, O_RDWR | O_CREAT | O_TRUNC, "cannot create");
  }
  result<void> rename(std::string_view from, std::string_view to) override;
  result<void> remove(std::string_view name) override;
  result<void> sync() override {
    if (::fsync(descriptor_) != 0)
      return posix_error("cannot sync directory", path_, errno);
    return {};
  }
  result<void> confirm(std::string_view name) override;

private:
  result<std::unique_ptr<file>> open_file(std::string_view name, int flags,
                                          std::string_view action);
  [[nodiscard]] error refusal_to_change() const {
    return {errc::invalid_argument, "directory " + path_ + " was opened to look at it only"};
  }

  std::string path_;
  int descriptor_;
  int lock_;
  access how_;
};

result<std::vector<std::string>> posix_directory::list() {
  // A descriptor of its own: closedir closes it.
  const int copy = ::openat(descriptor_, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (copy < 0)
    return posix_error("cannot list", path_, errno);
  DIR* stream = ::fdopendir(copy);
  if (stream == nullptr) {
    const int number = errno;
    ::close(copy);
    return posix_error("cannot list", path_, number);
  }
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* found = ::readdir(stream)) {
    const std::string_view name{found->d_name};
    if (name != "." && name != ".." && name != lock_name)
      names.emplace_back(name);
    errno = 0;
  }
  const int number = errno;
  ::closedir(stream);
  if (number != 0)
    return posix_error("cannot list", path_, number);
  std::sort(names.begin(), names.end());
  return names;
}

result<std::unique_ptr<file>> posix_directory::open_file(std::string_view name, int flags,
                                                         std::string_view action) {
  auto full = path_ + "/" + std::string{name};
  int opened = -1;
  do
    opened = above_standard(
      ::openat(descriptor_, std::string{name}.c_str(), flags | O_CLOEXEC | O_NOFOLLOW, 0600));
  while (opened < 0 && errno == EINTR);
  if (opened < 0)
    return posix_error(action, full, errno);
  return std::unique_ptr<file>{std::make_unique<posix_file>(opened, std::move(full))};
}

result<void> posix_directory::rename(std::string_view from, std::string_view to) {
  if (how_ == access::look)
    return refusal_to_change();
  if (::renameat(descriptor_, std::string{from}.c_str(), descriptor_, std::string{to}.c_str()) != 0)
    return posix_error("cannot rename " + std::string{from} + " to " + std::string{to} + " in",
                       path_, errno);
  return {};
}

result<void> posix_directory::remove(std::string_view name) {
  if (how_ == access::look)
    return refusal_to_change();
  if (::unlinkat(descriptor_, std::string{name}.c_str(), 0) != 0)
    return posix_error("cannot remove", path_ + "/" + std::string{name}, errno);
  return {};
}

result<void> posix_directory::confirm(std::string_view name) {
  struct stat there = {};
  for (const auto& file : {std::string{name}, std::string{lock_name}}) {
    if (::fstatat(descriptor_, file.c_str(), &there, AT_SYMLINK_NOFOLLOW) == 0)
      continue;
    if (errno == ENOENT || errno == ESTALE)
      return error{errc::not_found, path_ + "/" + file + " was deleted while it was in use"};
    return {}; // No proof that it is gone; the next write tells what is wrong.
  }
  struct stat held = {};
  if (::fstat(lock_, &held) == 0 && (held.st_ino != there.st_ino || held.st_dev != there.st_dev))
    return error{errc::in_use, path_ + "/" + lock_name
                                 + " was replaced while it was in use: another process may write "
                                   "in the directory"};
  return {};
}

/// Who holds a flock on the file, by the kernel's own list; 0 where that can't be told. Some file
/// systems (btrfs, overlayfs) have other device numbers there than for stat(2): none rather than a
/// wrong one.
long holder_of(int descriptor) {
  struct stat status = {};
  if (::fstat(descriptor, &status) != 0)
    return 0;
  const auto wanted =
    std::format("{:02x}:{:02x}:{}", major(status.st_dev), minor(status.st_dev), status.st_ino);
  std::ifstream locks{"/proc/locks"}; // "1: FLOCK  ADVISORY  WRITE 1234 fe:00:5678 0 EOF"
  for (std::string line; std::getline(locks, line);) {
    std::istringstream words{line};
    std::string number, kind, mode, access, pid, place;
    words >> number >> kind >> mode >> access >> pid >> place;
    if (kind == "FLOCK" && place == wanted)
      return std::strtol(pid.c_str(), nullptr, 10);
  }
  return 0;
}

/// Makes the directory if it is absent; its parent must exist. True if it was made.
result<bool> make_directory(const std::string& path) {
  if (::mkdir(path.c_str(), 0700) == 0)
    return true;
  if (errno == ENOENT)
    return error{
      errc::not_found,
      "cannot make directory " + path
        + ": its parent directory does not exist; make that first, or name another path"};
  if (errno != EEXIST)
    return posix_error("cannot make directory", path, errno);
  struct stat status = {};
  if (::stat(path.c_str(), &status) == 0 && !S_ISDIR(status.st_mode))
    return error{errc::invalid_option,
                 "cannot make directory " + path
                   + ": a file has that name; name another path, or remove it"};
  return false;
}

/// Whether another file system is mounted there than in the parent.
bool is_volume(const std::string& path, const std::string& parent) {
  struct stat own = {};
  struct stat above = {};
  return ::stat(path.c_str(), &own) == 0 && ::stat(parent.c_str(), &above) == 0
         && own.st_dev != above.st_dev;
}

/// The name of a new directory is durable only once its parent is synced. Also done for one that
/// exists: whoever made it may have been killed before this. Only then a parent that we may not
/// read is forgiven, and one that can't be synced if the directory is a volume of its own.
result<void> sync_parent(const std::string& path, bool is_new) {
  const auto parent = path + "/..";
  const int opened = above_standard(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened < 0 && errno == EACCES && !is_new)
    return {};
  if (opened < 0)
    return posix_error("cannot open directory", parent, errno);
  auto synced = sync_and_close_directory(opened, parent);
  if (!synced)
    return std::move(synced).reason();
  if (*synced || is_volume(path, parent))
    return {};
  return posix_error("cannot sync directory", parent, EINVAL);
}

/// 0, or the number of what went wrong.
int lock_now(int descriptor, access how) {
  int outcome = -1;
  do
    outcome = ::flock(descriptor, (how == access::look ? LOCK_SH : LOCK_EX) | LOCK_NB);
  while (outcome != 0 && errno == EINTR);
  return outcome == 0 ? 0 : errno;
}

/// `locked`: what the other process holds.
error in_use(int locked, const std::string& path, access how) {
  const auto holder = holder_of(locked);
  return {errc::in_use,
          "directory " + path + " is in use by another process"
            + (holder != 0 ? " (pid " + std::to_string(holder) + ")" : "")
            + (how == access::look ? "; stop it, or look at a copy of the directory"
                                   : "; stop it, or give this node a directory of its own")};
}

/// Opens and locks the lock file; the descriptor holds the lock. -1 if there is none to hold.
result<int> take_lock(int directory, const std::string& path, access how) {
  const int flags = how == access::look ? O_RDONLY : O_RDWR | O_CREAT;
  const int lock =
    above_standard(::openat(directory, lock_name, flags | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (lock < 0 && errno == ENOENT && how == access::look)
    return -1;
  if (lock < 0)
    return posix_error("cannot open", path + "/" + lock_name, errno);
  const int number = lock_now(lock, how);
  if (number == 0)
    return lock;
  auto refusal = number == EWOULDBLOCK ? in_use(lock, path, how)
                                       : posix_error("cannot lock", path + "/" + lock_name, number);
  ::close(lock);
  return refusal;
}

result<std::unique_ptr<directory>> open_with_lock(const std::string& path, access how) {
  const int opened = above_standard(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened < 0)
    return posix_error("cannot open directory", path, errno);
  // The directory itself, because somebody may delete the lock file under a node; and that file,
  // because some file systems can't lock directories.
  if (lock_now(opened, how) == EWOULDBLOCK) {
    auto refusal = in_use(opened, path, how);
    ::close(opened);
    return refusal;
  }
  auto lock = take_lock(opened, path, how);
  if (!lock) {
    ::close(opened);
    return std::move(lock).reason();
  }
  return std::unique_ptr<directory>{std::make_unique<posix_directory>(path, opened, *lock, how)};
}

} // namespace

result<std::unique_ptr<directory>> open_posix_directory(const std::string& path) {
  auto made = make_directory(path);
  if (!made)
    return std::move(made).reason();
  if (auto synced = sync_parent(path, *made); !synced)
    return std::move(synced).reason();
  return open_with_lock(path, access::change);
}

result<std::unique_ptr<directory>> open_posix_directory_to_read(const std::string& path) {
  return open_with_lock(path, access::look);
}

result<std::unique_ptr<directory>> open_own_directory_to_read(const std::string& path) {
  const int opened = above_standard(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened < 0)
    return posix_error("cannot open directory", path, errno);
  return std::unique_ptr<directory>{
    std::make_unique<posix_directory>(path, opened, -1, access::look)};
}

result<void> replace_file(const std::string& path, std::string_view name, std::string_view text) {
  const int opened = above_standard(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened < 0)
    return posix_error("cannot open directory", path, errno);
  posix_directory into{path, opened, -1, access::change};
  return replace_file(into, name, std::string{name} + ".tmp", text);
}

result<void> make_durable_directory(const std::string& path) {
  const auto is_new = make_directory(path);
  return is_new ? sync_parent(path, *is_new) : is_new.reason();
}

} // namespace caucus::persistence
