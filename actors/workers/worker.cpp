#include "actors/workers/worker.hpp"

#include "actors/workers/deferred_wakes.hpp"
#include "actors/workers/worker_watch.hpp"
#include "base/prefetch.hpp"

#include <limits>
#include <pthread.h>
#include <sys/resource.h>
#include <system_error>

namespace caucus {

namespace {

/// Messages an actor may handle before the next one's turn.
constexpr size_t messages_per_turn = 256;

/// About what CAF has in an actor, and the first of the actor's own members.
constexpr size_t job_bytes = 1280;

/// For those that step aside by themselves. After a start thousands of machines load their states:
/// a thread, a file and a buffer for each would be too much. Only where nothing goes on for a
/// while, the watch adds more.
constexpr size_t willing_threads_max = 4;

/// Enough to take one call from its client to the sockets and the log.
constexpr size_t borrowed_turns_max = 8;
/// In `turn::next`: the rest was taken away. Far from overflowing when the thread looks for more.
constexpr size_t nothing_left = std::numeric_limits<size_t>::max() / 2;

} // namespace

thread_local worker::turn* worker::own_turn_ = nullptr;

void worker::context_unit::exec_later(caf::resumable* job) { spelling::run_later(system(), job); }

worker::worker(caf::actor_system& system, std::string name, supervision watched)
  : home_{system, *this},
    context_{system},
    answered_{system},
    watched_{watched},
    name_{std::move(name)} {
  ::sem_init(&wake_, 0, 0);
}

worker::~worker() {
  stop();
  ::sem_destroy(&wake_);
}

void worker::start(int niceness) {
  const std::lock_guard guard{mutex_};
  niceness_ = niceness;
  add_thread();
}

void worker::add_thread() {
  threads_.emplace_back([this, niceness = niceness_] {
    if (niceness != 0) // Of this thread alone, on Linux. What fails only costs others some CPU.
      ::setpriority(PRIO_PROCESS, 0, ::getpriority(PRIO_PROCESS, 0) + niceness);
    run();
  });
  ::pthread_setname_np(threads_.back().native_handle(), name_.c_str());
}

void worker::stop() {
  bool must_wake = false;
  {
    std::unique_lock lock{mutex_};
    borrowed_returned_.wait(lock, [this] { return borrowed_ == 0; });
    stopping_ = true;
    must_wake = std::exchange(idle_, false);
  }
  if (must_wake)
    wake();
  spare_wakes_.notify_all();
  for (auto& thread : threads_) // No more are added.
    if (thread.joinable())
      thread.join();
}

void worker::push(caf::resumable* job) {
  bool must_wake = false;
  bool must_watch = false;
  {
    const std::lock_guard guard{mutex_};
    queue_.push_back(job);
    must_wake = std::exchange(idle_, false);
    must_watch = std::exchange(is_unwatched_, false);
    replace_server(willing_threads_max);
  }
  if (must_wake)
    deferred_wakes::wake(*this);
  if (must_watch)
    watched_.by->wake();
}

bool worker::take(turn& now) {
  std::unique_lock lock{mutex_};
  if (now.is_aside.load(std::memory_order_relaxed)) {
    if (!come_back(lock))
      return false;
    now.is_aside.store(false, std::memory_order_relaxed);
  }
  server_ = nullptr;
  while (queue_.empty() && after_turn_.empty()) {
    if (stopping_) {
      is_unserved_ = true; // Whoever is aside still may have something for the queue.
      return false;
    }
    idle_ = true;
    lock.unlock();
    while (::sem_wait(&wake_) != 0) {
      // A signal's handler ran on this thread.
    }
    lock.lock();
  }
  begin_turn(now);
  return true;
}

void worker::begin_turn(turn& now) {
  now.jobs.clear();
  now.jobs.swap(after_turn_.empty() ? queue_ : after_turn_);
  now.next.store(1, std::memory_order_relaxed); // The first can't be taken away.
  ++turns_;
  server_ = &now;
}

void worker::run() {
  turn now{*this};
  own_turn_ = &now;
  while (take(now))
    run_jobs(now);
  own_turn_ = nullptr;
}

void worker::run_on(transport::replaceable_thread& borrowed, borrowed_turns limit) noexcept {
  turn now{*this, &borrowed};
  std::unique_lock lock{mutex_};
  if (watched_.by == nullptr || stopping_)
    return wake();
  own_turn_ = &now;
  ++borrowed_;
  const auto has_jobs = [this] { return !queue_.empty() || !after_turn_.empty(); };
  for (size_t i = 0; i < borrowed_turns_max && has_jobs() && !is_aside(); ++i) {
    if (i > 0 && limit == borrowed_turns::only_responses && after_turn_.empty())
      break;
    begin_turn(now);
    lock.unlock();
    run_jobs(now);
    lock.lock();
  }
  if (!is_aside()) {
    server_ = nullptr;
    idle_ = !has_jobs();
    if (!idle_)
      wake();
  }
  own_turn_ = nullptr;
  --borrowed_;
  borrowed_returned_.notify_all();
}

void worker::run_jobs(turn& now) noexcept {
  for (size_t mine = 0; mine < now.jobs.size();) {
    auto* job = now.jobs[mine];
    if (mine + 1 < now.jobs.size())
      prefetch(now.jobs[mine + 1], job_bytes);
    switch (job->resume(&context_, messages_per_turn)) {
      case caf::resumable::resume_later: push(job); break;
      default: caf::intrusive_ptr_release(job); break;
    }
    if (++mine < now.jobs.size()) // The only cost of being replaceable.
      mine = now.next.fetch_add(1, std::memory_order_relaxed);
  }
  answered_.hand_over();
}

wake_bundle* worker::answered() noexcept {
  return own_turn_ == nullptr ? nullptr : &own_turn_->of.answered_;
}

bool worker::run_after_turn(caf::resumable* job) {
  if (own_turn_ == nullptr || own_turn_->of.watched_.by == nullptr)
    return false;
  auto& of = own_turn_->of;
  const std::lock_guard guard{of.mutex_};
  if (is_aside())
    return false;
  of.after_turn_.push_back(job);
  return true;
}

bool worker::is_aside() noexcept {
  return own_turn_ != nullptr && own_turn_->is_aside.load(std::memory_order_relaxed);
}

void worker::step_aside() {
  auto* now = own_turn_;
  if (now == nullptr || is_aside())
    return;
  auto& of = now->of;
  const std::lock_guard guard{of.mutex_};
  if (is_aside()) // The watch was quicker.
    return;
  of.set_aside(*now, now->next.exchange(nothing_left, std::memory_order_relaxed));
  if (!of.queue_.empty())
    of.replace_server(willing_threads_max);
}

void worker::set_aside(turn& who, size_t next) {
  if (next < who.jobs.size())
    queue_.insert(queue_.begin(), who.jobs.begin() + static_cast<ptrdiff_t>(next), who.jobs.end());
  who.is_aside.store(true, std::memory_order_relaxed);
  server_ = nullptr;
  if (who.borrowed != nullptr) {
    who.borrowed->replace();
    wake();
  } else {
    is_unserved_ = true;
  }
  answered_.hand_over();
  for (auto* job : std::exchange(after_turn_, {}))
    context_.exec_later(job);
}

void worker::replace_server(size_t threads) {
  if (!is_unserved_)
    return;
  if (needed_ < spares_) {
    ++needed_;
    spare_wakes_.notify_one();
  } else {
    try {
      if (stopping_ || threads_.size() >= threads)
        return;
      add_thread();
    } catch (const std::system_error&) { // Then, too, the queue waits for who comes back first.
      return;
    }
  }
  is_unserved_ = false;
}

bool worker::come_back(std::unique_lock<std::mutex>& lock) {
  if (std::exchange(is_unserved_, false))
    return true;
  ++spares_;
  spare_wakes_.wait(lock, [this] { return needed_ > 0 || stopping_; });
  --spares_;
  if (needed_ == 0)
    return false;
  --needed_;
  return true;
}

bool worker::look() {
  const std::lock_guard guard{mutex_};
  auto next = server_ == nullptr ? 0 : server_->next.load(std::memory_order_relaxed);
  const position now{turns_, next};
  if (std::exchange(seen_, now) != now) {
    looks_ = 0;
    return true;
  }
  if (idle_ || (is_unserved_ && queue_.empty())) {
    is_unwatched_ = true;
    return false;
  }
  if (++looks_ < watched_.looks)
    return true;
  if (is_unserved_) {
    replace_server(threads_max);
  } else if (server_ != nullptr // Else its thread has yet to run.
             && server_->next.compare_exchange_strong(next, nothing_left,
                                                      std::memory_order_relaxed)) {
    set_aside(*server_, next);
    replace_server(threads_max); // Whoever comes next finds a thread that waits.
  }
  return true;
}

bool worker::is_exhausted() const {
  const std::lock_guard guard{mutex_};
  return is_unserved_ && !queue_.empty() && threads_.size() >= threads_max;
}

} // namespace caucus
