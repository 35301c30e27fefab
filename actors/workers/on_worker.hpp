#pragma once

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

protected:
  /// Null: on no worker of ours.
  [[nodiscard]] spelling::run_queue* home() const noexcept { return home_; }

private:
  spelling::run_queue* home_;
};

} // namespace caucus
