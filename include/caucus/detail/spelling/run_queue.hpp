#pragma once

// Where actors wait for a thread: CAF's execution units until 0.18, its schedulers since 1.0.

#include "caucus/detail/spelling/caf_version.hpp"

#include <caf/actor_system.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>

#if CAUCUS_CAF_VERSION < 10000

#include <caf/execution_unit.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

namespace caucus::spelling {

using run_queue = caf::execution_unit;

/// One of ours.
class own_run_queue : public run_queue {
public:
  explicit own_run_queue(caf::actor_system& system) : run_queue{&system} {}
};

/// Where the job runs that asks for it; only there.
inline void run_later(run_queue& here, caf::resumable* job) { here.exec_later(job); }
/// On a thread of the application's scheduler.
inline void run_later(caf::actor_system& system, caf::resumable* job) {
  system.scheduler().enqueue(job);
}

/// Queues jobs at the application's scheduler, from any thread.
inline run_queue* scheduler_queue(caf::actor_system& system) {
  return system.dummy_execution_unit();
}

/// What can be queued beside actors.
class counted_job : public caf::resumable, public caf::ref_counted {
public:
  subtype_t subtype() const override { return function_object; }
  void intrusive_ptr_add_ref_impl() override { ref(); }
  void intrusive_ptr_release_impl() override { deref(); }
};

} // namespace caucus::spelling

#else

#include <caf/scheduler.hpp>

namespace caucus::spelling {

using run_queue = caf::scheduler;

class own_run_queue : public run_queue {
public:
  explicit own_run_queue(caf::actor_system& system) : system_{system} {}

  virtual void exec_later(caf::resumable* job) = 0;
  void schedule(caf::resumable* job) final { exec_later(job); }
  void delay(caf::resumable* job) final { exec_later(job); }
  void start() final {}
  void stop() final {}

protected:
  [[nodiscard]] caf::actor_system& system() const noexcept { return system_; }

private:
  caf::actor_system& system_;
};

inline void run_later(run_queue& here, caf::resumable* job) { here.delay(job); }
inline void run_later(caf::actor_system& system, caf::resumable* job) {
  system.scheduler().schedule(job);
}

inline run_queue* scheduler_queue(caf::actor_system& system) { return &system.scheduler(); }

class counted_job : public caf::resumable, public caf::ref_counted {
public:
  subtype_t subtype() const noexcept override { return function_object; }
  void ref_resumable() const noexcept override { ref(); }
  void deref_resumable() const noexcept override { deref(); }
};

} // namespace caucus::spelling

#endif
