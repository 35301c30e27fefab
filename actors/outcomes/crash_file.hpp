#pragma once

#include "actors/outcomes/crash_report.hpp"

#include <array>
#include <atomic>
#include <mutex>

namespace caucus::outcomes {

/// One call in the file. It can be made in a signal handler.
struct stored_crash {
  using text = std::array<char, 512>; ///< Cut, or padded with zeros.

  uint64_t fingerprint = 0;
  uint64_t program = 0;
  text group{};
  text actor{};
  text message{};

  [[nodiscard]] crash_report report() const;
};

/// The file `crashed-calls` in the data directory (ADR 0080). A process that crashes adds the call
/// that it blames, and the next one reports that call to its shard. Thread-safe.
class crash_file {
public:
  /// `program` changes when the executable is replaced. Other programs' crashes are forgotten.
  crash_file(const std::string& directory, uint32_t program);

  /// For the next process. Uses only what is safe in a signal handler.
  [[nodiscard]] stored_crash append(const running_call& call) const noexcept;

  [[nodiscard]] bool is_empty() const noexcept { return is_empty_; }
  /// Those that no shard has recorded yet, with adopted ones. All of them if `group` is empty.
  [[nodiscard]] std::vector<crash_report> unreported(std::string_view group = {}) const;
  /// Another node has crashed with this call. It counts if that has run the same executable.
  void adopt(crash_report report);
  void note_reported(uint64_t fingerprint);

private:
  const std::string path_;
  const uint32_t program_;
  std::atomic<bool> is_empty_{true};
  mutable std::mutex mutex_;
  std::vector<crash_report> unreported_;
};

} // namespace caucus::outcomes
