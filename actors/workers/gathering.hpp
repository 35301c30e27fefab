#pragma once

#include "actors/workers/on_worker.hpp"

namespace caucus {

/// An actor on a worker to which all of a node's replicas send. Its turn takes all that was waiting
/// when the turn began. With a turn as short as one replica's it would fall further behind in each
/// pass through the worker's queue, and the node would count ticks while its messages wait.
template <class Base>
class gathering : public on_worker<Base> {
public:
  using on_worker<Base>::on_worker;

  caf::resumable::resume_result resume(spelling::run_queue* host, size_t messages) override {
    // Other schedulers may run single messages on purpose, or know no limit.
    const size_t waiting = this->home() == nullptr ? 0 : this->mailbox().size();
    return Base::resume(host, waiting + messages);
  }
};

} // namespace caucus
