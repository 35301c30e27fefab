#pragma once

// An actor system in which nothing happens by itself: a test runs what is queued, one message after
// the other, and lets time pass. CAF has one until 0.18; this is what stands for it since 1.0.

#include "caucus/compat.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#if CAUCUS_CAF_VERSION < 10000

#include <caf/scheduler/test_coordinator.hpp>

namespace caucus::testing {

using test_scheduler = caf::scheduler::test_coordinator;

inline caf::actor_system make_test_system(caf::actor_system_config& config) {
  spelling::set_policy(config, "testing");
  return caf::actor_system{config};
}

} // namespace caucus::testing

#else

#include <caf/action.hpp>
#include <caf/actor_clock.hpp>
#include <caf/detail/actor_system_access.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler.hpp>

#include <deque>
#include <map>
#include <memory>

namespace caucus::testing {

class test_clock final : public caf::actor_clock {
public:
  time_point current_time{duration_type{1}};

  time_point now() const noexcept override { return current_time; }
  caf::disposable schedule(time_point at, caf::action what) override {
    timers_.emplace(at, what);
    return std::move(what).as_disposable();
  }
  void advance_time(duration_type by) {
    current_time += by;
    while (!timers_.empty() && timers_.begin()->first <= current_time) {
      auto due = timers_.extract(timers_.begin());
      if (!due.mapped().disposed())
        due.mapped().run();
    }
  }

private:
  std::multimap<time_point, caf::action> timers_;
};

class test_scheduler final : public caf::scheduler {
public:
  explicit test_scheduler(test_clock& clock) : clock_{clock} {}

  std::deque<caf::resumable*> jobs;

  [[nodiscard]] test_clock& clock() noexcept { return clock_; }
  /// One message.
  void run_once() {
    auto* job = jobs.front();
    jobs.pop_front();
    if (job->resume(this, 1) == caf::resumable::resume_later)
      jobs.push_front(job);
    else
      caf::intrusive_ptr_release(job);
  }
  void run() {
    while (!jobs.empty())
      run_once();
  }

  void schedule(caf::resumable* job) override { jobs.push_back(job); }
  void delay(caf::resumable* job) override { jobs.push_back(job); }
  void start() override {}
  void stop() override { run(); }

private:
  test_clock& clock_;
};

inline caf::actor_system make_test_system(caf::actor_system_config& config) {
  const auto set_up = [](caf::actor_system& system, caf::actor_system_config&, void*) {
    auto clock = std::make_unique<test_clock>();
    caf::detail::actor_system_access access{system};
    access.scheduler(std::make_unique<test_scheduler>(*clock));
    access.clock(std::move(clock));
  };
  return caf::actor_system{config, set_up, nullptr};
}

} // namespace caucus::testing

#endif
