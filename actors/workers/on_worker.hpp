#pragma once

#include "actors/workers/thrown.hpp"
#include "actors/workers/worker.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"

#include <caf/actor_config.hpp>
#include <caf/mailbox_element.hpp>

namespace caucus {

/// Makes an actor live on a worker of ours. Without one (`nullptr`: detached, or the testing
/// scheduler, where everything is cooperative) it behaves like any other actor.
template <class Base>
class on_worker : public Base {
public:
  on_worker(caf::actor_config& cfg, spelling::run_queue* home) : Base{cfg}, home_{home} {
    // CAF 1.x tells whoever has sent a message that its receiver threw. Nobody dies of that here:
    // requests have handlers of their own for errors.
    this->set_error_handler([](caf::error&) {});
  }

  using Base::enqueue;

  spelling::enqueued enqueue(caf::mailbox_element_ptr element, spelling::run_queue* host) override {
    return Base::enqueue(std::move(element), home_ ? home_ : host);
  }

  /// Takes the actor for the calling thread if it is idle, which means that its mailbox is empty.
  /// Whatever the caller then has it do keeps its place in the order of its messages. No other
  /// thread runs the actor until `release` or `schedule` (docs/adr/0037).
  [[nodiscard]] bool try_claim() { return this->mailbox().try_unblock(); }
  /// Ends a claim. The actor is queued if a message has arrived meanwhile.
  void release() {
    if (!this->mailbox().try_block())
      schedule();
  }
  /// Runs `work` as a handler of the claimed actor, and releases it. An exception ends the actor.
  template <class F>
  void run_claimed(F&& work) noexcept {
    if (home_ == nullptr) // Unlike a worker's, the host of the actor's last turn may be gone.
      this->context(spelling::scheduler_queue(this->home_system()));
    run_as_handler(work);
    release();
  }
  /// Ends a claim by queuing the actor.
  void schedule() {
    caf::intrusive_ptr_add_ref(this->ctrl());
    if (home_ != nullptr)
      spelling::run_later(*home_, this);
    else
      spelling::run_later(this->home_system(), this);
  }

protected:
  /// An exception of `work` ends the actor, as CAF does with an exception of a handler.
  template <class F>
  void run_as_handler(F&& work) noexcept {
    try {
      work();
    } catch (...) {
      this->send_exit(this, caf::make_error(caf::sec::runtime_error, describe_thrown()));
    }
  }

  /// Null: on no worker of ours.
  [[nodiscard]] spelling::run_queue* home() const noexcept { return home_; }

private:
  spelling::run_queue* home_;
};

} // namespace caucus
