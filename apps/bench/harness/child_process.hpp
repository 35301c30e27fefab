#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace caucus::bench {

/// This program once more, with other arguments, spoken to line by line. Killed when it goes out of
/// scope.
class child_process {
public:
  using clock = std::chrono::steady_clock;

  child_process() = default;
  child_process(const child_process&) = delete;
  child_process& operator=(const child_process&) = delete;
  ~child_process() { kill(); }

  /// Its stderr is appended to the file `log`. Precondition: it isn't running.
  void start(const std::vector<std::string>& arguments, const std::string& log);

  [[nodiscard]] pid_t pid() const noexcept { return pid_; }
  [[nodiscard]] bool is_running() const noexcept { return pid_ > 0; }

  /// SIGKILL, and waits until it is gone.
  void kill() noexcept;
  /// Only the signal: what follows is the caller's time to measure.
  void signal_kill() noexcept;

  void say(const std::string& line);
  /// The next line, or nothing by the deadline or when the process has ended.
  std::optional<std::string> hear(clock::time_point deadline);

private:
  pid_t pid_ = -1;
  int to_ = -1;
  int from_ = -1;
  std::string heard_; ///< Bytes that make no whole line yet.
};

} // namespace caucus::bench
