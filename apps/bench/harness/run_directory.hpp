#pragma once

#include "apps/bench/harness/failure.hpp"

#include <string>

namespace caucus::bench {

/// A new directory for one run on a real disk; removed with all that is in it unless kept.
class run_directory {
public:
  /// Refuses a file system that lives in memory: syncing costs nothing there.
  run_directory(const std::string& parent, bool keep);
  run_directory(const run_directory&) = delete;
  run_directory& operator=(const run_directory&) = delete;
  ~run_directory();

  [[nodiscard]] const std::string& path() const noexcept { return path_; }
  /// Such as "ext4 on /dev/vda".
  [[nodiscard]] std::string file_system() const;
  void keep() noexcept { keep_ = true; }

  /// Runs `step`. If that fails, the directory stays, and the failure names it.
  template <class Step>
  auto keep_on_failure(const Step& step) {
    try {
      return step();
    } catch (const std::runtime_error& failure) {
      keep();
      fail("{} (kept: {})", failure.what(), path_);
    }
  }

private:
  std::string path_;
  bool keep_;
};

} // namespace caucus::bench
