#pragma once

#include "caucus/detail/handler_table.hpp"
#include "caucus/detail/message_instances.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/messages.hpp"

#include <caf/mailbox_element.hpp>
#include <caf/message_id.hpp>

namespace caucus {

/// What the sender of a replicated actor's message hears.
caf::message to_response(const handler_row& asked, const outcome& told);

/// Who waits for an answer, as plain data: CAF's promise would hold an execution unit of ours and
/// is bound to the actor that made it, while a command's answer comes from whichever actor learns
/// its fate.
class reply_address {
public:
  reply_address() = default;

  /// Takes the duty to answer the message that is being handled. `from` appears as the answer's
  /// sender: the group's handle, which is what the asker knows. `typed`: the asker's own message,
  /// which wants its own response and no outcome.
  static reply_address of(caf::mailbox_element& asked, caf::strong_actor_ptr from,
                          const handler_row* typed = nullptr) {
    reply_address result;
    result.typed_ = typed;
    result.to_ = asked.sender; // Also where nobody is to be answered: `cancel` wants to know whose
                               // command it is.
    if (asked.mid.is_request() && !asked.mid.is_answered()) {
      result.id_ = asked.mid;
      result.from_ = std::move(from);
      result.stages_ = spelling::take_stages(asked);
      asked.mid.mark_as_answered();
    }
    return result;
  }

  /// Answers once; later calls and answers to one-way messages do nothing. Any thread. `waker`
  /// queues the asker; none means the application's scheduler, to which it belongs.
  template <class T>
  void deliver(T&& answer, spelling::run_queue* waker = nullptr) {
    if (!from_ || !to_)
      return;
    if constexpr (std::is_same_v<std::decay_t<T>, outcome>) {
      if (typed_ != nullptr) {
        caf::message response = to_response(*typed_, answer);
        if (!stages_.empty() && !response.match_elements<caf::error>())
          pass_on(std::move(response), waker);
        else
          respond(std::move(response), waker);
        return;
      }
    }
    respond(std::forward<T>(answer), waker);
  }

  [[nodiscard]] const caf::strong_actor_ptr& asker() const noexcept { return to_; }

private:
  template <class T>
  void respond(T&& answer, spelling::run_queue* waker) {
    const auto to = std::exchange(to_, nullptr);
    to->get()->enqueue(
      spelling::element(std::exchange(from_, nullptr), id_.response_id(), std::forward<T>(answer)),
      waker);
  }
  /// In a composition `f * actor` the result is f's request.
  void pass_on(caf::message result, spelling::run_queue* waker) {
    const auto next = std::move(stages_.back());
    stages_.pop_back();
    from_ = nullptr;
    next->get()->enqueue(
      spelling::element(std::exchange(to_, nullptr), id_, std::move(result), std::move(stages_)),
      waker);
  }

  caf::strong_actor_ptr to_;
  caf::strong_actor_ptr from_;
  spelling::stages stages_; ///< Who gets the result instead, the last first.
  caf::message_id id_;      ///< Of the request.
  const handler_row* typed_ = nullptr;
};

} // namespace caucus
