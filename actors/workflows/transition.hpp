#pragma once

#include "actors/shards/workflow_orders.hpp"
#include "actors/workflows/instance.hpp"
#include "caucus/effects.hpp"

namespace caucus::workflows {

// The signatures of the messages that a workflow gets from Caucus. Those of steps begin with the
// workflow's id and the step's number. See also `messaging::step_refused_message`.
inline constexpr char step_succeeded_message[] = "@step_succeeded";
inline constexpr char step_answered_message[] = "@step_answered";
inline constexpr char step_timed_out_message[] = "@step_timed_out";
inline constexpr char request_failed_message[] = "@request_failed";
inline constexpr char parent_cancels_message[] = "@parent_cancels";
inline constexpr char expire_message[] = "@expire";

/// The rules by which one command changes a workflow. They run on every replica, and use none of
/// the program's code.
class transition {
public:
  transition(instance& state, effects& out) : state_{state}, out_{out} {}

  /// `parent` is empty unless an actor has sent the message.
  reply<> start(event started, const end_user& sender, std::string parent);
  /// The sender's continuations get the result when there is one.
  reply<> add_waiter(const messaging::envelope& asked);
  reply<> signal(event arrived);
  reply<> cancel();
  /// Takes the outcome of a step. A `note` says that it is unknown.
  reply<> end_step(event outcome);
  /// Refuses an outdated decision.
  reply<> apply(decision made);
  reply<> obey(const order& given);
  void answer_waiters(const reply<std::string>& answer);
  /// Call this at the end of each command that is accepted.
  void update_status();

private:
  /// Returns the event's position.
  uint64_t append(event next);
  /// Null if the step isn't open.
  open_step* find_step(uint32_t number);
  void close_step(open_step& which);
  void apply_event(event next);
  void begin_step(open_step& which, step_record record);
  void cancel_children();
  void finish();
  /// Sets the final status, and the timer that erases the workflow.
  void retire();
  reply<> settle_step(const order& given);
  reply<> replace_result(uint64_t position, event outcome, const order& given);
  /// Makes all decisions that are under way outdated, and asks for a new one.
  void decide_again();

  instance& state_;
  effects& out_;
};

} // namespace caucus::workflows
