#pragma once

#include "actors/call/own_commands.hpp"

#include <atomic>
#include <mutex>

namespace caucus::commands {

inline constexpr own_command report_crash{44}; ///< `crash_report`

} // namespace caucus::commands

namespace caucus::outcomes {

/// A call that has ended a node's process.
struct crash_report {
  std::string group{};
  std::string actor{};
  std::string message{};
  uint64_t fingerprint = 0; ///< See `running_call`.
  uint64_t program = 0;     ///< See `checksum_of_program`.
};

template <class F>
auto inspect(F& f, crash_report& x) {
  return f(x.group, x.actor, x.message, x.fingerprint, x.program);
}

/// The same on all nodes that run the same executable. The first call reads it.
uint64_t checksum_of_program();

struct running_call {
  std::string_view group;
  std::string_view actor;
  std::string_view message;
  std::string_view arguments;

  /// The same for each repetition of the call. Only its lower half depends on the arguments.
  [[nodiscard]] uint64_t fingerprint() const noexcept;
  static constexpr int argument_bits = 32;
};

/// The file `crashed-calls` in the data directory (ADR 0080). A fatal signal adds the call that its
/// thread was running, and waits until the shard's other replicas are warned. The next process
/// reports the call to its shard. Thread-safe.
class crash_file {
public:
  /// While it exists, a fatal signal or `exit` on this thread is blamed on the call. So is a
  /// fatal signal on a thread without a call, if this call doesn't end soon after it.
  class scope {
  public:
    /// `file` may be null.
    scope(const crash_file* file, const running_call& call) noexcept;
    ~scope();
    scope(const scope&) = delete;
    scope& operator=(const scope&) = delete;

    /// Uses only what is safe in a signal handler.
    void record() const noexcept;

  private:
    const crash_file* file_;
    running_call call_;
    const scope* outer_;
  };

  /// `program` changes when the executable is replaced. Other programs' crashes are forgotten.
  crash_file(const std::string& directory, uint32_t program);

  [[nodiscard]] bool is_empty() const noexcept { return is_empty_; }
  /// Those that no shard has recorded yet, with adopted ones. All of them if `group` is empty.
  [[nodiscard]] std::vector<crash_report> unreported(std::string_view group = {}) const;
  /// Another node has crashed with this call. It counts if that has run the same executable.
  void adopt(crash_report report);
  void note_reported(uint64_t fingerprint);

  /// Whether a call is ending this process.
  [[nodiscard]] static bool is_crashing() noexcept;
  /// That call, until its shard's other replicas are warned.
  [[nodiscard]] static std::optional<crash_report> fatal_call();
  /// Lets the process end.
  static void note_peers_warned() noexcept;

private:
  const std::string path_;
  const uint32_t program_;
  std::atomic<bool> is_empty_{true};
  mutable std::mutex mutex_;
  std::vector<crash_report> unreported_;
};

} // namespace caucus::outcomes
