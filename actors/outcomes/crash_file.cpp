#include "actors/outcomes/crash_file.hpp"

#include "actors/workers/fatal_signals.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <fstream>

namespace caucus::outcomes {

namespace {

/// One call in the file. Texts end with a zero, and may be cut.
struct stored_crash {
  using text = std::array<char, 512>;

  uint64_t fingerprint = 0;
  uint64_t program = 0;
  text group{};
  text actor{};
  text message{};
};

constexpr size_t crashes_max = 1000;

crash_report report_of(const stored_crash& x) {
  return {x.group.data(), x.actor.data(), x.message.data(), x.fingerprint, checksum_of_program()};
}

constinit thread_local const crash_file::scope* running_scope = nullptr;

/// Shows other threads what one thread is running. Only that thread changes it.
struct alignas(64) thread_slot {
  std::atomic<bool> is_taken{false};
  std::atomic<const crash_file::scope*> running{nullptr};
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

void set_running_scope(const crash_file::scope* running) noexcept {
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
      running->record();
}

void blame_call(bool is_signal) noexcept {
  constinit thread_local bool has_blamed = false; // A program's signal handler may abort.
  if ((running_scope == nullptr && !is_signal) || std::exchange(has_blamed, true))
    return;
  ++crashing_threads;
  if (running_scope != nullptr)
    running_scope->record();
  else
    blame_stuck_calls();
  --crashing_threads;
}

template <int Signal>
void catch_fatal_signal() {
  static struct sigaction previous {};
  const auto handle = [](int number, siginfo_t* cause, void* context) {
    if (cause->si_code > 0 || cause->si_pid == ::getpid()) // Another process's kill blames nobody.
      blame_call(true);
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
    return std::atexit([] { blame_call(false); });
  }();
  thread_local const signal_stack for_overflows;
}

} // namespace

uint64_t checksum_of_program() {
  static const uint64_t checksum = [] {
    std::ifstream file{"/proc/self/exe", std::ios::binary};
    uint64_t sum = 0;
    std::string piece(size_t{1} << 20, '\0');
    while (const auto got = file.read(piece.data(), std::ssize(piece)).gcount())
      sum = rng::mix(sum + tables::checksum_of({piece.data(), static_cast<size_t>(got)}));
    return sum;
  }();
  return checksum;
}

uint64_t running_call::fingerprint() const noexcept {
  const auto of_handler =
    rng::mix(tables::digest_of(group, actor) + tables::digest_of(message, {}));
  return (of_handler << argument_bits) | (tables::digest_of(message, arguments) >> argument_bits);
}

crash_file::scope::scope(const crash_file* file, const running_call& call) noexcept
  : file_{file}, call_{call}, outer_{running_scope} {
  if (file == nullptr)
    return;
  watch_this_thread();
  set_running_scope(this);
}

crash_file::scope::~scope() {
  if (file_ != nullptr)
    set_running_scope(outer_);
}

void crash_file::scope::record() const noexcept {
  stored_crash stored{call_.fingerprint(), file_->program_};
  call_.group.copy(stored.group.data(), stored.group.size() - 1);
  call_.actor.copy(stored.actor.data(), stored.actor.size() - 1);
  call_.message.copy(stored.message.data(), stored.message.size() - 1);
  const int file =
    ::open(file_->path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  [[maybe_unused]] const auto written = ::write(file, &stored, sizeof stored);
  ::close(file);
  await_warning_of_peers(stored);
}

crash_file::crash_file(const std::string& directory, uint32_t program)
  : path_{directory + "/crashed-calls"}, program_{program} {

  std::ifstream file{path_, std::ios::binary};
  for (stored_crash x; file.read(reinterpret_cast<char*>(&x), sizeof x);) {
    x.group.back() = x.actor.back() = x.message.back() = '\0';
    if (x.program == program
        && !std::ranges::contains(unreported_, x.fingerprint, &crash_report::fingerprint))
      unreported_.push_back(report_of(x));
    if (unreported_.size() > crashes_max)
      unreported_.erase(unreported_.begin());
  }
  is_empty_ = unreported_.empty();
  if (is_empty_)
    ::unlink(path_.c_str());
}

std::vector<crash_report> crash_file::unreported(std::string_view group) const {
  const std::lock_guard guard{mutex_};
  auto found = unreported_;
  std::erase_if(found, [&](const auto& x) { return !group.empty() && x.group != group; });
  return found;
}

void crash_file::adopt(crash_report report) {
  if (report.program != checksum_of_program())
    return;
  const std::lock_guard guard{mutex_};
  if (unreported_.size() < crashes_max
      && !std::ranges::contains(unreported_, report.fingerprint, &crash_report::fingerprint))
    unreported_.push_back(std::move(report));
  is_empty_ = false;
}

void crash_file::note_reported(uint64_t fingerprint) {
  const std::lock_guard guard{mutex_};
  if (std::erase_if(unreported_, [&](const auto& x) { return x.fingerprint == fingerprint; }) == 0
      || !unreported_.empty())
    return;
  is_empty_ = true;
  ::unlink(path_.c_str());
}

bool crash_file::is_crashing() noexcept { return crashing_threads != 0; }

std::optional<crash_report> crash_file::fatal_call() {
  return stage_of_crash == crash_stage::warning ? std::optional{report_of(first_fatal_call)}
                                                : std::nullopt;
}

void crash_file::note_peers_warned() noexcept {
  auto before = crash_stage::warning;
  stage_of_crash.compare_exchange_strong(before, crash_stage::warned);
}

} // namespace caucus::outcomes
