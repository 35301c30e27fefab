#include "actors/workers/stand_in.hpp"
#include "actors/workers/worker.hpp"
#include "tests/support/function_job.hpp"
#include "tests/support/live_cluster.hpp"

#include <caf/actor_system_config.hpp>

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

struct idle_worker {
  idle_worker() {
    worker.start();
    // From then on only a stand-in that has served it leaves it idle at a known moment.
    REQUIRE(live_cluster::wait_until([this] {
      const auto before = here.load();
      const auto wanted = before + elsewhere + 1;
      {
        const stand_in tries;
        give(1);
      }
      return has_run(wanted) && here > before;
    }));
    here = 0;
    elsewhere = 0;
  }

  void run(std::function<bool()> what, bool is_quick = true) {
    run_on(worker, std::move(what), is_quick);
  }
  /// A job of so many turns.
  void give(size_t turns, bool is_quick = true) {
    run(
      [this, turns]() mutable {
        ++(std::this_thread::get_id() == tester ? here : elsewhere);
        return --turns == 0;
      },
      is_quick);
  }
  bool has_run(size_t turns) {
    return live_cluster::wait_until([&] { return here + elsewhere == turns; });
  }

  caf::actor_system_config config;
  caf::actor_system system{config};
  std::thread::id tester = std::this_thread::get_id();
  std::atomic<size_t> here{0};
  std::atomic<size_t> elsewhere{0};
  caucus::worker worker{system, "test"};
};

} // namespace

TEST_CASE("a stand-in runs an idle worker's quick jobs at its end, not when they are queued") {
  idle_worker x;
  {
    const stand_in outer;
    {
      const stand_in inner;
      x.give(1);
    }
    x.give(2);
    CHECK(x.here + x.elsewhere == 0);
  }
  CHECK(x.here == 3);
  x.give(1);
  CHECK(x.has_run(4));
  CHECK(x.elsewhere == 1);
}

TEST_CASE("a stand-in leaves a queue with a job that may block to the worker's thread") {
  idle_worker x;
  size_t turns = 1;
  {
    const stand_in guest;
    SUBCASE("at its front") {}
    SUBCASE("behind a quick one") { x.give(turns++); }
    x.give(1, false);
  }
  CHECK(x.has_run(turns));
  CHECK(x.here == 0);
}

TEST_CASE("a stand-in wakes the worker for what is left after its turns") {
  idle_worker x;
  {
    const stand_in guest;
    x.give(100);
  }
  CHECK(x.has_run(100));
  CHECK(x.here == stand_in::turns_max);
}

TEST_CASE("a stand-in serves one worker and wakes the others") {
  idle_worker first;
  idle_worker second;
  idle_worker third;
  {
    const stand_in guest;
    first.run([&] {
      const stand_in nested;
      third.give(1);
      return true;
    });
    second.give(1);
  }
  for (auto* other : {&second, &third}) {
    CHECK(other->has_run(1));
    CHECK(other->here == 0);
  }
}

TEST_CASE("a worker that is stopped while a stand-in has its queue ends, and loses no job") {
  for (int round = 0; round < 20; ++round) {
    idle_worker x;
    std::thread end;
    {
      const stand_in guest;
      x.give(3);
      end = std::thread{[&] { x.worker.stop(); }};
      for (int i = 0; i < round * 10; ++i)
        std::this_thread::yield();
    }
    end.join();
    CHECK(x.here == 3);
  }
}

TEST_CASE("among many stand-ins a worker runs one job at a time, each sender's in order") {
  constexpr size_t jobs = 1000;
  idle_worker x;
  std::array<size_t, 3> next{}; // Not atomic: ThreadSanitizer would tell.
  std::atomic<bool> runs{false};
  std::atomic<size_t> wrong{0};
  std::vector<std::thread> senders;
  senders.reserve(next.size());
  for (auto& expected : next)
    senders.emplace_back([&] {
      for (size_t i = 0; i < jobs; ++i) {
        const stand_in guest;
        x.run(
          [&, i] {
            if (runs.exchange(true) || expected++ != i)
              ++wrong;
            runs = false;
            return true;
          },
          i % 100 != 0);
        std::this_thread::yield();
      }
    });
  for (auto& sender : senders)
    sender.join();
  x.worker.stop();
  CHECK(wrong == 0);
  CHECK(next == std::array{jobs, jobs, jobs});
}

} // namespace caucus::testing
