#pragma once

#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/detail/spelling/plain_actor.hpp"

#include <caf/system_messages.hpp>

namespace caucus {

/// What users hold of something that lives elsewhere: without a mailbox, it handles each message on
/// its sender's thread. It is nobody's to end by a message, nor by the death of an actor that is
/// linked to it.
class mailboxless_actor : public spelling::plain_actor {
public:
  using plain_actor::enqueue;
  spelling::enqueued enqueue(caf::mailbox_element_ptr element, spelling::run_queue* host) final {
    if (!element->content().match_elements<caf::exit_msg>()
        && !handle_system_message(*element, host, false))
      handle(std::move(element), host);
    return spelling::enqueued(true);
  }
  /// CAF 1.x asks each new actor to.
  void setup_metrics() {}

protected:
  using plain_actor::plain_actor;
  /// Any thread.
  static void refuse_with(const caf::mailbox_element& asked, caf::error why) {
    if (asked.sender && asked.mid.is_request())
      asked.sender->enqueue(
        spelling::element(nullptr, asked.mid.response_id(), caf::make_message(std::move(why))),
        nullptr);
  }

private:
  /// Any thread.
  virtual void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) = 0;
};

/// Makes an actor that no scheduler runs. Its constructor gets an `actor_config`, and `args`.
template <class Actor, class... Args>
caf::strong_actor_ptr make_unscheduled(caf::actor_system& system, Args&&... args) {
  caf::actor_config config;
  return caf::make_actor<Actor, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config, std::forward<Args>(args)...);
}

} // namespace caucus
