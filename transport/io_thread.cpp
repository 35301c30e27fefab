#include "transport/io_thread.hpp"

#include "base/assert.hpp"
#include "transport/ready_events.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include <pthread.h>

namespace caucus::transport {

namespace {

thread_local asio::io_context* context_of_thread = nullptr;

} // namespace

bool run_after_ready_events(const std::function<void()>& run) {
  if (context_of_thread != nullptr)
    asio::post(*context_of_thread, run);
  return context_of_thread != nullptr;
}

void io_thread::start(const char* name) {
  thread_ = std::thread{[io = io_] {
    context_of_thread = io.get();
    const auto work = asio::make_work_guard(*io);
    for (;;) {
      // Handlers throw only for lack of memory. The other handlers go on then.
      try {
        io->run();
        return;
      } catch (const std::exception&) {
        continue;
      }
    }
  }};
  ::pthread_setname_np(thread_.native_handle(), name);
}

void io_thread::stop(std::function<void()> last) {
  if (!thread_.joinable())
    return;
  CAUCUS_ASSERT(!is_current());
  asio::post(*io_, [this, last = std::move(last)] {
    if (last)
      last();
    // Posted behind the cancelled operations, so that the sockets are closed when `stop` returns.
    asio::post(*io_, [this] { io_->stop(); });
  });
  thread_.join();
}

} // namespace caucus::transport
