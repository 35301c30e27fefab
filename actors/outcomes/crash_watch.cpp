#include "actors/outcomes/crash_watch.hpp"

#include "actors/workers/fatal_signals.hpp"

#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

namespace caucus::outcomes {

namespace {

constinit thread_local const blame_scope* running_scope = nullptr;

/// Shows other threads what one thread is running. Only that thread changes it.
struct alignas(64) thread_slot {
  std::atomic<bool> is_taken{false};
  std::atomic<const blame_scope*> running{nullptr};
  std::atomic<uint64_t> changes{0};
};

constinit std::array<thread_slot, 256> thread_slots;

/// Holds a slot while its thread lives. Further threads get none.
struct slot_holder {
  slot_holder() {
    const auto take = [](thread_slot& x) { return !x.is_taken.exchange(true); };
    if (const auto free = std::ranges::find_if(thread_slots, take); free != thread_slots.end())
      slot = &*free;
  }
  ~slot_holder() {
    if (slot != nullptr)
      slot->is_taken = false;
  }
  slot_holder(const slot_holder&) = delete;
  slot_holder& operator=(const slot_holder&) = delete;

  thread_slot* slot = nullptr;
};

void set_running_scope(const blame_scope* running) noexcept {
  running_scope = running;
  thread_local const slot_holder own;
  if (own.slot == nullptr)
    return;
  own.slot->changes.store(own.slot->changes.load(std::memory_order_relaxed) + 1,
                          std::memory_order_relaxed);
  own.slot->running.store(running, std::memory_order_release);
}

constinit std::atomic<int> crashing_threads{0};

enum class crash_stage : uint8_t { none, recording, warning, warned };

constinit std::atomic<crash_stage> stage_of_crash{crash_stage::none};
constinit stored_crash first_fatal_call; ///< Valid from the stage `warning` on.

/// Other threads send the warning, because a signal handler can't. They may be stuck too.
void await_warning_of_peers(const stored_crash& fatal) noexcept {
  constexpr int step_ms = 10;
  constexpr int patience_ms = 1000;
  constexpr int sending_ms = 50;
  auto before = crash_stage::none;
  const bool is_first = stage_of_crash.compare_exchange_strong(before, crash_stage::recording);
  if (is_first) {
    first_fatal_call = fatal;
    stage_of_crash = crash_stage::warning;
  }
  for (int waited_ms = 0; waited_ms < patience_ms && stage_of_crash != crash_stage::warned;
       waited_ms += step_ms)
    ::poll(nullptr, 0, step_ms);
  ::poll(nullptr, 0, sending_ms);
  if (is_first) // The program's own signal handler may let it go on.
    stage_of_crash = crash_stage::none;
}

/// A handler may have started the thread that has crashed. It then waits for that thread for ever,
/// while quick handlers return.
void blame_stuck_calls() noexcept {
  constexpr int patience_ms = 200;
  if (std::ranges::none_of(thread_slots, [](const auto& x) { return x.running != nullptr; }))
    return;
  std::array<uint64_t, thread_slots.size()> changes{};
  std::ranges::transform(thread_slots, changes.begin(),
                         [](const auto& x) { return x.changes.load(); });
  ::poll(nullptr, 0, patience_ms);
  for (size_t i = 0; i < changes.size(); ++i)
    if (const auto* running = thread_slots.at(i).running.load();
        running != nullptr && thread_slots.at(i).changes == changes.at(i))
      running->blame();
}

/// Only once for each thread, because a program's own signal handler may abort.
void blame_for_crash() noexcept {
  constinit thread_local bool has_blamed = false;
  if (std::exchange(has_blamed, true))
    return;
  ++crashing_threads;
  if (running_scope != nullptr)
    running_scope->blame();
  else
    blame_stuck_calls();
  --crashing_threads;
}

void blame_for_exit(int status, void* /*unused*/) noexcept {
  if (running_scope == nullptr)
    return;
  blame_for_crash();
  if (status != EXIT_SUCCESS)
    return;
  // A supervisor would take that status for an orderly stop, and not restart the node.
  static_cast<void>(std::fflush(nullptr));
  std::_Exit(EXIT_FAILURE);
}

template <int Signal>
void catch_fatal_signal() {
  static struct sigaction previous {};
  const auto handle = [](int number, siginfo_t* cause, void* context) {
    if (cause->si_code > 0 || cause->si_pid == ::getpid()) // Another process's kill blames nobody.
      blame_for_crash();
    pass_fatal_signal(previous, number, cause, context);
  };
  catch_signal(Signal, handle, previous);
}

void watch_this_thread() {
  [[maybe_unused]] static const int installed = [] {
    catch_fatal_signal<SIGSEGV>();
    catch_fatal_signal<SIGBUS>();
    catch_fatal_signal<SIGILL>();
    catch_fatal_signal<SIGFPE>();
    catch_fatal_signal<SIGTRAP>();
    catch_fatal_signal<SIGABRT>();
    return ::on_exit(blame_for_exit, nullptr);
  }();
  thread_local const signal_stack for_overflows;
}

} // namespace

blame_scope::blame_scope(const crash_file* file, const running_call& call) noexcept
  : file_{file}, call_{call}, outer_{running_scope} {
  if (file == nullptr)
    return;
  watch_this_thread();
  set_running_scope(this);
}

blame_scope::~blame_scope() {
  if (file_ != nullptr)
    set_running_scope(outer_);
}

void blame_scope::blame() const noexcept { await_warning_of_peers(file_->append(call_)); }

bool is_crashing() noexcept { return crashing_threads != 0; }

std::optional<crash_report> fatal_call() {
  return stage_of_crash == crash_stage::warning ? std::optional{first_fatal_call.report()}
                                                : std::nullopt;
}

void note_peers_warned() noexcept {
  auto before = crash_stage::warning;
  stage_of_crash.compare_exchange_strong(before, crash_stage::warned);
}

} // namespace caucus::outcomes
