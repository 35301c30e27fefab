#include "caucus/lifecycle.hpp"
#include "actors/serve/service_notice.hpp"
#include "caucus/node_environment.hpp"

#include <atomic>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <unistd.h>

namespace caucus::lifecycle {

namespace {

sigset_t stop_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  return signals;
}

/// A signal that comes again within this time is the same one: wrappers pass on what their process
/// group was sent as well.
constexpr int64_t is_one_signal_ms = 700;

int64_t now_ms() noexcept {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

/// When the program was asked to end; 0: it wasn't yet.
std::atomic<int64_t> asked_ms{0};
static_assert(std::atomic<int64_t>::is_always_lock_free); // A signal handler uses it.

void on_later_signal(int) {
  int64_t first = 0;
  if (asked_ms.compare_exchange_strong(first, now_ms()) || now_ms() - first < is_one_signal_ms)
    return;
  constexpr std::string_view told =
    "ended at the second signal, without waiting for what was under way\n";
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, told.data(), told.size());
  ::_exit(1);
}

void end_at_later_signal() {
  struct sigaction action {};
  action.sa_handler = on_later_signal;
  action.sa_flags = SA_RESTART;
  sigaction(SIGTERM, &action, nullptr);
  sigaction(SIGINT, &action, nullptr);
  const auto signals = stop_signals();
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

/// Whoever reads what the program prints may end, and `ulimit -f` be reached: a write tells that,
/// too, and no signal has to.
void outlive_writes() {
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
}

} // namespace

void take_signals() {
  outlive_writes();
  const auto signals = stop_signals(); // All threads inherit that they are blocked.
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

result<caucus::node> start(caf::actor_system& system, const node_options& options) {
  auto environment = make_production_environment();
  environment->on_waiting = [] { notify_systemd("READY=1"); };
  return caucus::node::start(system, options, std::move(environment));
}

node_health wait_for_end(const caucus::node& node) {
  const auto signals = stop_signals();
  const timespec period{.tv_sec = 0, .tv_nsec = 200'000'000};
  notify_systemd("READY=1");
  node_health health;
  bool is_asked = false;
  while (health.healthy && !is_asked) {
    is_asked = sigtimedwait(&signals, nullptr, &period) >= 0;
    if (!is_asked)
      health = node.health();
  }
  if (is_asked)
    asked_ms = now_ms();
  notify_systemd("STOPPING=1");
  end_at_later_signal();
  return health;
}

void stop(caucus::node& node, const node_options& options) {
  constexpr std::chrono::seconds others_take_over{20};
  const std::chrono::milliseconds drains{options.drain_timeout_ms};
  if (const auto ended = node.stop(others_take_over + drains); !ended) {
    std::cerr << (ended.reason().code == errc::timeout ? "ended without waiting: " : "")
              << ended.reason().what << std::endl;
    std::_Exit(EXIT_FAILURE); // The actor system's destructor would wait.
  }
}

} // namespace caucus::lifecycle
