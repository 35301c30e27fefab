#include "persistence/disk/file_system_id.hpp"

#include "persistence/disk/posix_file.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

namespace caucus::persistence {

namespace {

using path_status = struct statx;

result<path_status> status_of(const std::filesystem::path& path) {
  path_status status{};
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &status) != 0)
    return posix_error("cannot examine", path.native(), errno);
  return status;
}

dev_t device_of(const path_status& status) {
  return makedev(status.stx_dev_major, status.stx_dev_minor);
}

/// 0 where the file system doesn't record it.
std::string creation_time_of(const path_status& status) {
  const auto created = (status.stx_mask & STATX_BTIME) != 0 ? status.stx_btime : statx_timestamp{};
  return std::to_string(created.tv_sec) + "." + std::to_string(created.tv_nsec);
}

} // namespace

std::filesystem::path nearest_existing(std::filesystem::path path) {
  std::error_code ignored; // A path that can't be examined isn't known to be absent.
  while (path.has_relative_path()
         && std::filesystem::status(path, ignored).type() == std::filesystem::file_type::not_found)
    path = path.parent_path();
  return path;
}

result<std::string> file_system_id(const std::filesystem::path& path) {
  std::error_code failed;
  auto mount_point = std::filesystem::canonical(nearest_existing(path), failed);
  if (failed)
    return posix_error("cannot examine", path.native(), failed.value());
  auto root = status_of(mount_point);
  while (root && (root->stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0
         && mount_point.has_relative_path()) {
    const auto parent = status_of(mount_point.parent_path());
    if (parent && device_of(*parent) != device_of(*root))
      break;
    mount_point = mount_point.parent_path();
    root = parent;
  }
  if (!root)
    return root.reason();
  struct statvfs volume = {};
  if (::statvfs(mount_point.c_str(), &volume) != 0)
    return posix_error("cannot examine", mount_point.native(), errno);
  // Some file systems, such as XFS, give their device number as their id. The time at which the
  // root was created tells those apart.
  const auto lasting_id = volume.f_fsid == device_of(*root) ? 0 : volume.f_fsid;
  return std::to_string(lasting_id) + " " + creation_time_of(*root) + " " + mount_point.string();
}

result<std::string> file_id(const std::filesystem::path& path) {
  const auto status = status_of(path);
  if (!status)
    return status.reason();
  return std::to_string(status->stx_ino) + " " + creation_time_of(*status);
}

} // namespace caucus::persistence
