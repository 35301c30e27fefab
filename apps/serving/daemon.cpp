#include "apps/serving/daemon.hpp"

#include "apps/serving/service_notice.hpp"

#include <caucus/node_environment.hpp>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <string_view>
#include <unistd.h>

namespace serving {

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

caucus::result<void> validate(const caucus::node_options& node,
                              const std::vector<client_address>& for_clients) {
  if (auto valid = caucus::validate(node); !valid)
    return valid;
  const auto& listen =
    node.listen.host.empty() && node.join_at.empty() ? node.members.at(node.id) : node.listen;
  std::vector<std::pair<caucus::endpoint, std::string>> taken{{listen, "the address for peers"}};
  if (node.admin)
    taken.emplace_back(*node.admin, "also the address in --admin");
  for (const auto& x : for_clients) {
    const auto other =
      std::find_if(taken.begin(), taken.end(), [&](const auto& y) { return y.first == x.where; });
    if (other != taken.end() && x.where.port != 0)
      return caucus::error{caucus::errc::invalid_argument, x.option + ' ' + to_string(x.where)
                                                             + " is " + other->second
                                                             + "; clients need a separate one"};
    taken.emplace_back(x.where, "also the address in " + x.option);
  }
  return {};
}

caucus::result<std::vector<client_port>> prepare(const caucus::node_options& node,
                                                 const std::vector<client_address>& for_clients) {
  outlive_writes();
  if (auto valid = validate(node, for_clients); !valid)
    return valid.reason();
  std::vector<client_port> reserved;
  for (const auto& x : for_clients) {
    auto port = client_port::reserve(x);
    if (!port)
      return port.reason();
    reserved.push_back(*std::move(port));
  }
  const auto signals = stop_signals(); // All threads inherit that they are blocked.
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return reserved;
}

caucus::result<caucus::node> start(caf::actor_system& system, const caucus::node_options& options) {
  auto environment = caucus::make_production_environment();
  environment->on_waiting = [] { notify_systemd("READY=1"); };
  return caucus::node::start(system, options, std::move(environment));
}

caucus::node_health wait_for_end(const caucus::node& node) {
  const auto signals = stop_signals();
  const timespec period{.tv_sec = 0, .tv_nsec = 200'000'000};
  notify_systemd("READY=1");
  caucus::node_health health;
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

void stop(caucus::node& node, const caucus::node_options& told) {
  constexpr std::chrono::seconds others_take_over{20};
  const std::chrono::milliseconds drains{told.drain_timeout_ms};
  if (const auto ended = node.stop(others_take_over + drains); !ended) {
    std::cerr << "ended without waiting: " << ended.reason().what << std::endl;
    std::_Exit(EXIT_FAILURE); // The actor system's destructor would wait.
  }
}

} // namespace serving
