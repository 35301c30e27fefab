#pragma once

#include "actors/workflows/fiber.hpp"
#include "actors/workflows/step_state.hpp"
#include "base/rng.hpp"

#include <list>

namespace caucus::workflows {

/// What a workflow knows from its start.
struct identity {
  std::string name;
  uint64_t id = 0;
  uint32_t version = 0;
  end_user user{};
};

/// What the leader's node and group allow.
struct decision_terms {
  const version_scope* scope = nullptr;
  size_t bytes_max = 0;
  int64_t retention_min_ns = 0;
  uint16_t level_in_force = 0;
};

/// A wait for the first of some steps, or for all of them. A failure ends either.
struct step_wait {
  std::span<const step_ptr> steps;
  bool needs_all = true;
  size_t deciding = 0; ///< The position of the step that has ended the wait.
};

/// Functions that were dropped without destroying their variables.
struct abandoned_functions {
  uint64_t count = 0;
  std::string last_name{};
};

/// Runs a workflow's function over its journal (ADR 0069). Its state depends only on the events
/// that it has read, so it can be dropped at any time. It stays on one thread, as its `fiber` does.
class execution {
public:
  execution(const program& code, identity of);
  ~execution();
  execution(const execution&) = delete;
  execution& operator=(const execution&) = delete;

  /// The one whose code runs on this thread. Throws `std::logic_error` if there is none.
  static execution& current();
  /// Those of this thread since the last call.
  static abandoned_functions take_abandoned();

  /// Takes the journal's next event.
  void read(event next);
  /// What the journal lacks. It changes nothing, because the decision may get lost.
  [[nodiscard]] decision decide(const decision_terms& terms) const;

  [[nodiscard]] uint64_t events_read() const noexcept { return events_read_; }
  [[nodiscard]] bool has_open_calls() const noexcept { return open_calls_ != 0; }
  /// Frees unused stack, and estimates the memory that remains. That assumes that the function
  /// keeps all that it gets and sends.
  size_t shrink() noexcept;

  // For the function's code.
  [[nodiscard]] const program& code() const noexcept { return code_; }
  [[nodiscard]] const identity& self() const noexcept { return self_; }
  [[nodiscard]] call::time_point time() const noexcept { return time_; }
  [[nodiscard]] uint64_t random() noexcept { return random_.next(); }
  [[nodiscard]] caucus::steps& context() noexcept { return context_; }
  step_ptr begin(step_state added);
  /// See the function of this name in waiting.hpp.
  void begin_in_order(std::span<const step_ptr> arguments);
  /// Returns when the wait is over. Throws for a step of another workflow, and to drop the
  /// function.
  void wait(step_wait& awaited);
  void add_compensation(const step_ptr& step, task compensation, size_t argument_bytes);
  /// Whether the function has started this step in the current turn, so that it is in no decision.
  [[nodiscard]] bool is_new(const step_state& step) const noexcept {
    return step.number > steps_before_turn_;
  }
  /// Pauses the workflow. The first reason stays.
  void pause(const std::string& reason, uint64_t unreadable_event = 0);

private:
  struct compensation_task {
    step_ptr step;
    task undo;
  };

  void start(const event& started);
  void take_outcome(arrival outcome);
  void take_cancellation();

  /// Runs the function and its compensations until they have to wait.
  void advance();
  /// Ends a task that has returned. False if it still has calls that nobody has awaited.
  bool join_task();
  void begin_task(task body);
  void drop_task();
  void fail_task(const std::string& failure);
  void begin_next_compensation();
  /// Forgets the steps after this number, which no journal has.
  void drop_steps_after(uint32_t number);
  void check_limits();
  /// When the step has ended, or would if it took a signal. Null while it has to wait.
  [[nodiscard]] const arrival* find_outcome(const step_state& step) const;
  void take_signal(step_state& step);
  /// Whether the function can go on. Sets `wait.deciding` if a single step ends the wait.
  bool is_over(step_wait& wait);
  [[nodiscard]] static bool is_needed(const step_ptr& open);

  // execution_replay.cpp
  [[nodiscard]] std::string describe(const event& decided) const;
  void confirm(const event& recorded);
  /// False if the turn has no step with its label.
  bool confirm_step(const event& recorded);
  /// The first step of the oldest unrecorded turn that fits the record, or else has its label.
  [[nodiscard]] step_ptr find_unrecorded(const std::string& label,
                                         const step_record& recorded) const;
  /// The code has new durations, so they can't tell its waits apart, and their order does.
  void restore_order_of_waits(step_state& changed);
  void swap_numbers(uint32_t one, uint32_t other);
  void confirm_withdrawal(uint32_t number);

  // execution_decisions.cpp
  /// A restored workflow repeats a request with the same key.
  [[nodiscard]] std::string default_key(const step_state& request) const;
  /// The events that record one item of `pending_`. Throws if this leader can't record it.
  [[nodiscard]] std::vector<event> record(const event& wanted, const decision_terms& terms) const;
  void fill(decision& made, const decision_terms& terms) const;

  const program& code_;
  const identity self_;
  caucus::steps context_{*this};
  rng random_;
  bool has_repeatable_id_ = false;
  call::time_point time_{};
  uint64_t events_read_ = 0;
  uint64_t bytes_read_ = 0; ///< Begins anew with the first compensation.
  uint64_t held_bytes_ = 0;

  uint32_t steps_ = 0;
  uint32_t recorded_steps_ = 0;
  uint32_t steps_before_turn_ = 0; ///< A turn is what one task does for one input.
  size_t next_count_at_ =
    open_steps_max + 1; ///< Until this step, there can't be too many open ones.
  size_t open_calls_ = 0;
  std::map<uint32_t, step_ptr> open_;       ///< The journal has neither ended nor withdrawn them.
  std::map<uint32_t, step_ptr> unobserved_; ///< Calls that nothing has awaited.
  std::map<std::string, std::list<arrival>> signals_; ///< By the label of their steps.
  /// Decided, but not in the journal yet. A step has only its number here.
  std::list<event> pending_;

  std::string result_;
  std::map<uint32_t, compensation_task> compensations_;
  std::unique_ptr<fiber> task_;   ///< The function, or one compensation.
  uint32_t compensated_step_ = 0; ///< 0 while the task is the function.
  step_wait* wait_ = nullptr;
  std::string exceeded_limit_; ///< Ends the task at its next wait.
  pause_state pause_;
  bool is_finished_ = false;
};

/// A signal's steps have its name but not its type, so that a changed type is noticed.
inline std::string signal_label(const std::string& signature) {
  return "signal " + signature.substr(0, signature.find('('));
}

} // namespace caucus::workflows
