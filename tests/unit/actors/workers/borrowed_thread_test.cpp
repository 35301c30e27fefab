#include "actors/workers/deferred_wakes.hpp"
#include "actors/workers/worker_watch.hpp"
#include "tests/support/function_job.hpp"
#include "transport/io_thread.hpp"

#include <boost/asio/post.hpp>
#include <caf/actor_system_config.hpp>
#include <doctest/doctest.h>
#include <future>

namespace caucus::testing {

/// A worker and an I/O thread. The watch isn't started: the test looks at the worker itself.
struct borrowing_worker {
  borrowing_worker() {
    worker.start();
    io.start("test.io");
  }

  std::thread::id thread_of_sockets() const {
    std::packaged_task task{[] { return std::this_thread::get_id(); }};
    auto id = task.get_future();
    boost::asio::post(*io.io(), [task = std::move(task)]() mutable { task(); });
    return id.get();
  }

  /// Gives the worker a job from the I/O thread. The job runs `work` only if it is on that thread.
  bool try_borrow(const std::function<void()>& work) {
    const auto is_borrowed = std::make_shared<std::promise<bool>>();
    auto answer = is_borrowed->get_future();
    const auto submit = [=, this](transport::replaceable_thread* thread) {
      deferred_wakes wakes;
      run_on(worker, [=, submitter = std::this_thread::get_id()] {
        is_borrowed->set_value(std::this_thread::get_id() == submitter);
        if (std::this_thread::get_id() == submitter)
          work();
        return true;
      });
      wakes.run_here(thread, borrowed_turns::only_responses);
    };
    boost::asio::post(*io.io(),
                      [submit] { static_cast<void>(transport::run_after_ready_events(submit)); });
    return answer.get();
  }

  /// Returns once `work` is about to begin. The worker may need a moment to become idle.
  void borrow(const std::function<void()>& work) {
    while (!try_borrow(work))
      std::this_thread::yield();
  }

  caf::actor_system_config config;
  caf::actor_system system{config};
  worker_watch watch;
  caucus::worker worker{system, "test", {&watch, 1}};
  transport::io_thread io;
};

TEST_CASE_FIXTURE(borrowing_worker,
                  "an I/O thread runs a quick job, and leaves later ones to the worker") {
  const auto before = thread_of_sockets();
  const auto later = std::make_shared<std::promise<std::thread::id>>();
  auto thread_of_later = later->get_future();
  borrow([this, later] {
    run_on(worker, [later] {
      later->set_value(std::this_thread::get_id());
      return true;
    });
  });
  CHECK(thread_of_later.get() != before);
  CHECK(thread_of_sockets() == before);
}

TEST_CASE_FIXTURE(borrowing_worker,
                  "an I/O thread whose job is late is replaced, again and again") {
  for (int round = 0; round < 20; ++round) {
    const auto before = thread_of_sockets();
    std::promise<void> may_return;
    borrow([released = may_return.get_future().share()] { released.wait(); });
    worker.look();
    worker.look();
    CHECK(thread_of_sockets() != before);
    CHECK_FALSE(try_borrow([] {})); // The worker's own thread runs that job.
    may_return.set_value();
  }
}

TEST_CASE_FIXTURE(borrowing_worker,
                  "an I/O thread stops without waiting for a job that has stepped aside") {
  std::atomic<bool> has_returned{false};
  std::promise<void> may_return;
  borrow([&, released = may_return.get_future().share()] {
    worker::step_aside();
    released.wait();
    has_returned = true;
  });
  io.stop();
  CHECK_FALSE(has_returned);
  may_return.set_value();
  worker.stop();
  CHECK(has_returned);
}

} // namespace caucus::testing
