#pragma once

// For code that notes the cause of a fatal signal, and then lets it take its course.

#include <csignal>
#include <memory>

namespace caucus {

/// While it exists, this thread can handle a signal although its stack is full.
class signal_stack {
public:
  signal_stack() {
    const stack_t own{.ss_sp = memory_.get(), .ss_flags = 0, .ss_size = bytes};
    ::sigaltstack(&own, &previous_);
  }
  ~signal_stack() { ::sigaltstack(&previous_, nullptr); }
  signal_stack(const signal_stack&) = delete;
  signal_stack& operator=(const signal_stack&) = delete;

private:
  static constexpr size_t bytes = size_t{128} << 10;

  std::unique_ptr<std::byte[]> memory_ = std::make_unique_for_overwrite<std::byte[]>(bytes);
  stack_t previous_{};
};

/// Returns 0 unless it has failed.
inline int catch_signal(int number, void (*handle)(int, siginfo_t*, void*),
                        struct sigaction& previous) {
  struct sigaction action {};
  action.sa_sigaction = handle;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  return ::sigaction(number, &action, &previous);
}

/// Within a handler: calls the program's own, or else ends the process.
inline void pass_fatal_signal(const struct sigaction& previous, int number, siginfo_t* cause,
                              void* context) {
  if (previous.sa_handler == SIG_DFL || previous.sa_handler == SIG_IGN) {
    static_cast<void>(std::signal(number, SIG_DFL));
    static_cast<void>(std::raise(number));
  } else if ((previous.sa_flags & SA_SIGINFO) != 0) {
    previous.sa_sigaction(number, cause, context);
  } else {
    previous.sa_handler(number);
  }
}

} // namespace caucus
