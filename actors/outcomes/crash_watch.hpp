#pragma once

// Finds the call that is ending the process, and holds the process until the other replicas of that
// call's shard are warned (ADR 0080).

#include "actors/outcomes/crash_file.hpp"

namespace caucus::outcomes {

/// While it exists, a fatal signal or `exit` on this thread is blamed on the call. So is a fatal
/// signal on a thread without a call, if this call doesn't end soon after it.
class blame_scope {
public:
  /// Without a `file`, it does nothing.
  blame_scope(const crash_file* file, const running_call& call) noexcept;
  ~blame_scope();
  blame_scope(const blame_scope&) = delete;
  blame_scope& operator=(const blame_scope&) = delete;

  /// Uses only what is safe in a signal handler.
  void blame() const noexcept;

private:
  const crash_file* file_;
  running_call call_;
  const blame_scope* outer_;
};

/// Whether a call is ending this process.
[[nodiscard]] bool is_crashing() noexcept;
/// That call, until its shard's other replicas are warned.
[[nodiscard]] std::optional<crash_report> fatal_call();
/// Lets the process end.
void note_peers_warned() noexcept;

} // namespace caucus::outcomes
