#include "transport/io_thread.hpp"

#include "base/assert.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <pthread.h>

namespace caucus::transport {

namespace {

/// Null on other threads, and while the thread may be replaced.
thread_local io_thread* current_io_thread = nullptr;

/// An exception is the only way in which one thread can leave `io_context::run` without the others.
struct thread_replaced : std::exception {};

} // namespace

bool run_after_ready_events(std::function<void(replaceable_thread*)> work) {
  auto* const thread = current_io_thread;
  if (thread == nullptr || thread->is_stopping_)
    return false;
  asio::post(*thread->io_, [thread, work = std::move(work)] {
    if (thread == current_io_thread)
      thread->run_replaceable(work);
    else // The owner polls the remaining handlers.
      work(nullptr);
  });
  return true;
}

io_thread::~io_thread() {
  stop();
  if (replaced_.joinable())
    replaced_.join();
}

void io_thread::start(const char* name) {
  const std::lock_guard guard{mutex_};
  name_ = name;
  thread_ = make_thread();
}

bool io_thread::is_current() const { return current_io_thread == this; }

std::thread io_thread::make_thread() {
  // The guard is made here, so that the context never runs out of work between two threads.
  std::thread made{[this, work = asio::make_work_guard(*io_)] { run(); }};
  ::pthread_setname_np(made.native_handle(), name_);
  return made;
}

void io_thread::run() {
  for (;;) {
    current_io_thread = this;
    try {
      io_->run();
      break;
    } catch (const thread_replaced&) {
      is_replaced_running_ = false;
      return;
    } catch (const std::exception&) {
      continue; // Handlers throw only for lack of memory. The other handlers go on then.
    }
  }
  const std::lock_guard guard{mutex_};
  has_ended_ = true;
  ended_.notify_all();
}

void io_thread::run_replaceable(const std::function<void(replaceable_thread*)>& work) {
  const bool is_replaceable = !is_replaced_running_;
  std::exception_ptr thrown;
  current_io_thread = nullptr;
  try {
    work(is_replaceable ? this : nullptr);
  } catch (const std::exception&) {
    thrown = std::current_exception();
  }
  if (is_replaceable && is_replaced_running_)
    throw thread_replaced{};
  current_io_thread = this;
  if (thrown)
    std::rethrow_exception(thrown);
}

void io_thread::replace() noexcept {
  const std::lock_guard guard{mutex_};
  if (replaced_.joinable())
    replaced_.join();
  is_replaced_running_ = true;
  try {
    replaced_ = std::exchange(thread_, make_thread());
  } catch (const std::exception&) { // The sockets wait for the work.
    is_replaced_running_ = false;
  }
}

void io_thread::stop(std::function<void()> last) {
  std::unique_lock lock{mutex_};
  if (!thread_.joinable())
    return;
  CAUCUS_ASSERT(!is_current());
  asio::post(*io_, [this, last = std::move(last)] {
    is_stopping_ = true;
    if (last)
      last();
    // Posted behind the cancelled operations, so that the sockets are closed when `stop` returns.
    asio::post(*io_, [this] { io_->stop(); });
  });
  ended_.wait(lock, [this] { return has_ended_; });
  thread_.join();
}

} // namespace caucus::transport
