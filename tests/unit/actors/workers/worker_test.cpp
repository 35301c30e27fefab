#include "actors/workers/guest_queue.hpp"
#include "actors/workers/own_pace.hpp"
#include "actors/workers/worker_watch.hpp"
#include "tests/support/function_job.hpp"
#include "tests/support/live_cluster.hpp"

#include <caf/actor_system_config.hpp>

#include <doctest/doctest.h>

#include <functional>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

struct watched_worker {
  ~watched_worker() {
    let_go();
    watch.stop();
  }

  void run(std::function<bool()> what) { run_on(worker, std::move(what)); }
  void block() {
    run([this] {
      ++blocked;
      may_end.wait(false);
      --blocked;
      return true;
    });
  }
  void let_go() {
    may_end = true;
    may_end.notify_all();
  }
  /// Whether quick jobs run to their end while the others block.
  bool runs_others(std::chrono::milliseconds limit = 20s) {
    const auto wanted = quick + 100;
    for (int i = 0; i < 100; ++i)
      run([this] {
        ++quick;
        return true;
      });
    return live_cluster::wait_until([&] { return quick == wanted; }, limit);
  }

  caf::actor_system_config config;
  caf::actor_system system{config};
  std::atomic<bool> may_end{false};
  std::atomic<int> blocked{0};
  std::atomic<int> quick{0};
  worker_watch watch;
  caucus::worker worker{system, "test", {&watch, 1}};
};

} // namespace

TEST_CASE("while jobs block the others on their worker run") {
  for (const int count : {1, 10, 31}) {
    CAPTURE(count);
    watched_worker x;
    x.worker.start();
    x.watch.start({&x.worker});
    for (int round = 0; round < 2; ++round) { // Later ones find a thread that waits.
      for (int i = 0; i < count; ++i)
        x.block();
      CHECK(x.runs_others());
      CHECK(x.blocked == count);
      x.let_go();
      REQUIRE(live_cluster::wait_until([&] { return x.blocked == 0; }));
      x.may_end = false;
    }
  }
}

TEST_CASE("when all threads of a worker are blocked the rest waits for the first that comes back") {
  watched_worker x;
  std::atomic<bool> may_one_end{false};
  x.worker.start();
  x.watch.start({&x.worker});
  x.run([&] {
    may_one_end.wait(false);
    return true;
  });
  for (size_t i = 1; i < worker::threads_max; ++i)
    x.block();
  x.run([&] {
    ++x.quick;
    return true;
  });
  REQUIRE(live_cluster::wait_until([&] { return x.worker.is_exhausted(); }));
  CHECK(x.quick == 0);
  may_one_end = true;
  may_one_end.notify_all();
  CHECK(live_cluster::wait_until([&] { return x.quick == 1; }));
  CHECK_FALSE(x.worker.is_exhausted());
  CHECK(x.runs_others());
  CHECK(x.blocked == worker::threads_max - 1);
}

TEST_CASE("no job runs in two threads at once, however often threads change") {
  struct runner {
    std::atomic<bool> runs{false};
    int turns = 0; // Not atomic: ThreadSanitizer would tell.
    std::atomic<bool> is_done{false};
  };
  watched_worker x;
  std::vector<runner> all(20);
  std::atomic<int> overlaps{0};
  x.worker.start();
  for (auto& one : all)
    x.run([&] {
      overlaps += one.runs.exchange(true);
      if (one.turns % 50 == 7)
        worker::step_aside();
      const auto is_last = ++one.turns == 2000;
      one.runs = false;
      one.is_done = is_last;
      return is_last;
    });
  // Looks far more often than a watch: nearly all that it calls late are just at work.
  REQUIRE(live_cluster::wait_until([&] {
    for (int i = 0; i < 100; ++i)
      x.worker.look();
    return std::all_of(all.begin(), all.end(),
                       [](const runner& one) { return one.is_done.load(); });
  }));
  CHECK(overlaps == 0);
}

TEST_CASE("a worker that ends runs what is queued, also behind a job that blocks") {
  watched_worker x;
  x.worker.start();
  x.block();
  REQUIRE(live_cluster::wait_until([&] { return x.blocked == 1; }));
  for (int i = 0; i < 3; ++i)
    x.run([&] {
      ++x.quick;
      return true;
    });
  std::thread end{[&] { x.worker.stop(); }};
  x.let_go();
  end.join();
  CHECK(x.quick == 3);
}

TEST_CASE("a worker that ends runs what a job leaves that comes back late") {
  watched_worker x;
  int turns = 0;
  x.worker.start();
  x.run([&] {
    if (++turns == 1) {
      worker::step_aside();
      x.may_end.wait(false);
    }
    return turns == 3;
  });
  CHECK(x.runs_others());
  std::thread end{[&] { x.worker.stop(); }};
  x.let_go();
  end.join();
  CHECK(turns == 3);
}

TEST_CASE("an idle worker isn't looked at, and is again when something comes") {
  watched_worker x;
  x.worker.start();
  CHECK(x.runs_others());
  REQUIRE(live_cluster::wait_until([&] { return !x.worker.look(); }));
  x.watch.start({&x.worker}); // It falls asleep at its first look.
  x.block();
  CHECK(x.runs_others());
}

TEST_CASE("who was late steps aside before its next turns, until it has been quick for long") {
  watched_worker x;
  own_pace pace;
  x.worker.start();
  const auto begins_aside = [&](bool is_late) {
    std::atomic<bool> has_ended{false};
    bool was_aside = false;
    x.run([&] {
      pace.begin();
      was_aside = worker::is_aside();
      while (is_late && !worker::is_aside())
        x.worker.look();
      pace.end();
      has_ended = true;
      return true;
    });
    REQUIRE(live_cluster::wait_until([&] { return has_ended.load(); }));
    return was_aside;
  };
  CHECK_FALSE(begins_aside(false));
  CHECK_FALSE(begins_aside(true));
  for (int i = 0; i < 32; ++i)
    CHECK(begins_aside(false));
  CHECK(live_cluster::wait_until([&] { return !begins_aside(false); }));
}

TEST_CASE("a guest runs on the worker that queues it, and without a stopped host") {
  watched_worker x;
  worker host{x.system, "host"}; // Never started.
  guest_queue guests{x.system, *host.home()};
  const auto queue_guest = [&] {
    guests.exec_later(new function_job{[&] { return ++x.quick > 0; }});
    return true;
  };
  x.worker.start();
  x.watch.start({&x.worker});
  SUBCASE("after the turn") { x.run(queue_guest); }
  SUBCASE("although the turn doesn't end") {
    x.run([&, &may_end = x.may_end] {
      queue_guest();
      may_end.wait(false);
      return true;
    });
  }
  SUBCASE("after the node's stop") {
    guests.close();
    queue_guest();
  }
  CHECK(live_cluster::wait_until([&] { return x.quick == 1; }));
}

} // namespace caucus::testing
