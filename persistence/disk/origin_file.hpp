#pragma once

#include <atomic>
#include <string>

namespace caucus::persistence {

/// The file `origin` in a data directory has its own inode number and time of creation. So it shows
/// whether the directory's files were copied, but not whether its whole volume was. Thread-safe.
class origin_file {
public:
  /// A directory without the file counts as an original, and gets one.
  explicit origin_file(const std::string& directory);

  [[nodiscard]] bool is_copy() const noexcept { return is_copy_; }
  /// If the disk loses this change, the next start takes the directory for a copy again. A full
  /// disk leaves the file empty, and the next start fills it.
  void accept_as_original();

private:
  const std::string path_;
  std::atomic<bool> is_copy_{false};
};

} // namespace caucus::persistence
