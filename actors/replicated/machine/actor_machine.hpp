#pragma once

#include "actors/interfaces/traced_machine.hpp"
#include "actors/message_state/message_state.hpp"
#include "actors/replicated/machine/change_log.hpp"
#include "actors/replicated/machine/containment_commands.hpp"
#include "actors/replicated/machine/outbox.hpp"
#include "actors/replicated/machine/own_commands.hpp"
#include "actors/replicated/machine/visitor.hpp"
#include "actors/reports/actor_board.hpp"
#include "actors/upgrades/group_version.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus {

/// What the machines of a single replicated actor and of a shard have in common: effects, messages
/// between actors, idempotency keys, versions of the program, and the comparison of replicas. A
/// subclass keeps the state and runs handlers.
///
/// A reply is a result as `handlers::read_result` reads it, also if that is the handler's error: it
/// is the same on every replica.
class actor_machine : public traced_machine {
public:
  apply_result apply(const apply_context& context, const shared_bytes& command) final;
  void skip(const shared_bytes& command) final;
  void pass(const apply_context& context) final {
    last_ = context;
    changes_.reset();
  }
  [[nodiscard]] apply_result query(const shared_bytes& question) const final;
  [[nodiscard]] const machine_trace* trace() const noexcept final {
    return layout_ ? &trace_ : nullptr;
  }
  [[nodiscard]] bool wants_final_snapshot() const noexcept final;
  [[nodiscard]] std::string describe_call(const shared_bytes& command,
                                          uint64_t position) const final;
  [[nodiscard]] bool is_self_persisting() const noexcept final {
    return table_.state.applied_index != nullptr;
  }
  void set_guard(call_guard* guard) noexcept final { guard_ = guard; }

protected:
  /// One call of a handler.
  struct invocation {
    const handler_row* row = nullptr;
    std::string_view arguments{};
    std::string_view actor{}; ///< In a shard.
    /// Only commands from outside are refused because too many messages wait. Otherwise two groups
    /// that are full of messages for each other would stay so.
    bool is_from_outside = false;
    uint64_t position = 0;                       ///< In a delivery, from 1.
    uint32_t message = 0;                        ///< Its id, in a request.
    std::string_view visitor{};                  ///< Encoded. Empty for a trusted sender.
    const messaging::envelope* origin = nullptr; ///< If an actor has sent it.
  };

  actor_machine(handler_table table, machine_listener tells, std::string group);

  /// A command or a query of a client.
  virtual apply_result apply_request(std::string_view command) = 0;
  [[nodiscard]] virtual apply_result answer_request(const shared_bytes& question) const = 0;
  /// Runs a command's handler. An error: it was refused, and has changed nothing.
  virtual result<std::string> execute(const invocation& x) = 0;
  /// Runs a query's handler. Throws what that throws.
  [[nodiscard]] virtual std::string evaluate(const invocation& x) const = 0;
  /// The state of an actor, for operators. Null: a named actor has none.
  [[nodiscard]] virtual state_operations::pointer find_state(std::string_view actor) const = 0;
  /// An actor's state as it is stored. Nothing if it has none, or is too large to write quickly.
  [[nodiscard]] virtual std::optional<std::string> stored_state(std::string_view actor) const = 0;
  /// Nothing if the actor has no state.
  [[nodiscard]] virtual std::optional<uint64_t> state_bytes(std::string_view actor) const = 0;
  /// Whether an operator's command for this name belongs to this group.
  [[nodiscard]] virtual bool has_name(std::string_view /*actor*/) const { return true; }
  /// Removes the state, timers and watches of a named actor.
  virtual result<void> erase_actor(const std::string& actor) = 0;
  /// Ends an actor's pause, if it has one.
  virtual result<void> resume_actor(const std::string& actor);
  /// Whether the receiver of a message is an actor of this group.
  [[nodiscard]] virtual bool is_receiver(const handlers::addressed_message& x) const = 0;
  /// Notes whose the new effects are, and cancels only those of this actor.
  virtual void assign_effects(effects& /*asked*/, const std::string& /*actor*/) {}
  /// An effect is done. @returns the named actor that has asked for it.
  virtual std::string forget_effect(uint64_t /*id*/) { return {}; }
  /// Only the digests of replicas that agree in this number can be compared.
  [[nodiscard]] virtual uint64_t digest_format() const = 0;
  /// Gives the state's fields that are newer than `limits` their initial values. `is_first`: the
  /// group has had no version so far.
  virtual void reset_new_fields(const type_versions& limits, bool is_first) = 0;
  virtual void on_version_change() = 0;
  /// Caucus's own commands and queries from `own_command::maintain` on, beginning with their byte.
  virtual apply_result apply_data(std::string_view command);
  [[nodiscard]] virtual apply_result answer_data(std::string_view query) const;
  /// Adds the subclass's due commands, and returns when the next one is due.
  virtual int64_t add_to_agenda(agenda& /*due*/, const agenda_query& /*asked*/) const {
    return messaging::never_ns;
  }

  /// The row and the arguments of a request; no row if this program has none.
  [[nodiscard]] invocation read_request(std::string_view bytes) const;
  /// Runs a client's command, unless the group's version doesn't have it.
  apply_result execute_request(const invocation& x);
  /// Answers a client's query, with the same exception.
  [[nodiscard]] apply_result evaluate_request(const invocation& x) const;
  /// What a handler gets as its context.
  [[nodiscard]] effects effects_for(std::string_view actor, const invocation& x) const {
    return {{last_, actor, x.position, terms_ ? &terms_->scope : nullptr}, effects_.next_id()};
  }
  /// Runs a handler on a state, and returns its result as the group's version has it.
  [[nodiscard]] std::string run_handler(const invocation& x, void* state, effects& asked) const;
  [[nodiscard]] bool undoes_refusals() const noexcept {
    return terms_ && terms_->scope.undoes_refusals;
  }
  [[nodiscard]] bool is_undone(std::string_view result) const noexcept {
    return result.front() != 0 && undoes_refusals();
  }
  /// The versions in which the state is written.
  [[nodiscard]] const type_versions* type_limits() const noexcept {
    return terms_ ? &terms_->scope.limits : nullptr;
  }
  /// Before a snapshot's state is read. Fails if this program is too old for it.
  result<void> restore_version(const upgrades::version_record& record);
  /// The layout and the trace, for a snapshot. Empty if the group has recorded no layout.
  [[nodiscard]] std::string save_layout() const;
  /// Call this after `restore_version`. Fails if this program would misread the snapshot.
  result<void> restore_layout(std::string_view saved);
  /// Call this when a snapshot has been loaded.
  void finish_restore();
  /// Reports once if `state` has values in new fields, which `stored` lacks.
  void look_for_discarded_write(const void* state, std::string_view stored) const;
  /// Adds a state or result, and the requested effects, to the trace.
  void add_to_trace(std::string_view produced, effects& asked);
  /// Adds the hash of the elements that a command has written. Call it after `add_to_trace`.
  void add_elements_to_trace(uint64_t hash);
  /// Tells the leader's runner of an item on the agenda, unless it knows an earlier one.
  void announce(int64_t due_ns);
  /// Moves the new timers of a handler into the table, and removes those that it has cancelled.
  void take_timers(effects& asked, const invocation& x);
  /// Pauses an actor that answers a message with several although it has a huge backlog.
  virtual void pause_if_flooding(effects& asked, const invocation& x);
  /// The leader logs this line, unless the entry is being replayed.
  void warn(std::string line) const;
  /// Limits one sort of warning to one in ten seconds of the log's time.
  bool take_turn_to_warn(int64_t& next_ns) const;
  /// KIND/NAME, or the name of a plain group.
  [[nodiscard]] std::string path_of(std::string_view actor) const;
  /// Throws `unreadable_command` unless this is a command's row.
  static void require_command(const handler_row* row);
  /// Throws if the handler wants to be sent something that isn't a command of its interface. Drops
  /// the messages that the group's version doesn't have.
  virtual void check_own_messages(effects& asked) const;
  /// Within a `catch` block: the result that tells a caller of the exception. Failures of this
  /// replica alone are thrown on.
  static std::string result_of_thrown(const handler_row& row);
  /// The refusal of a command from outside that would add to a full queue.
  [[nodiscard]] result<void> admit_messages(effects& asked, std::string_view sender) const;
  /// Adds what a handler has asked for to the replicated state.
  void take_effects(effects& asked, std::string_view sender_kind, std::string_view sender_name);

  /// A handler has run, so subscriptions to this actor have to run their queries again.
  void note_change(std::string_view actor);

  /// Made at its first use, since most groups never need it.
  messaging::message_state& messages();
  /// After each change of the state: updates the gauge, and tells the relay of new messages.
  void publish();
  /// A hash of how states of this type are laid out.
  [[nodiscard]] uint64_t state_format() const;

  handler_table table_;
  machine_listener tells_;
  std::string group_;
  upgrades::terms_ptr terms_; ///< Null until the group has recorded a version.
  /// Null until the group has recorded a layout. From that entry on, timers are in the table,
  /// floods are contained, and the trace is kept (ADR 0056).
  upgrades::layout_ptr layout_;
  machine_trace trace_;
  /// How many commands of a plain group pass before its state is added to the trace again.
  /// The highest value means never, because the state has been too large. Part of a snapshot.
  uint32_t untraced_commands_ = 0;
  outbox effects_;
  std::unique_ptr<messaging::message_state> messages_;
  actor_board::gauge_ptr gauge_; ///< Null without `messages_`, or without a node.
  apply_context last_;           ///< Of the newest command that this life has executed.
  std::optional<effect> due_;    ///< Whose message that was, if its time had come.
  bool was_repetition_ = false;  ///< The newest command had a key that was known.
  bool was_denied_ = false;      ///< The rule of the newest command didn't hold.
  /// Null until a subscriber asks for changes, and again after the state was replaced.
  mutable std::unique_ptr<change_log> changes_;

private:
  apply_result apply_own(std::string_view command);
  apply_result apply_keyed(std::string_view command);
  apply_result apply_messaging(own_command kind, std::string_view command);
  messaging::execution execute_message(const messaging::envelope& x, uint64_t position);
  /// Runs the handler of a command or query for an entry, unless an operator has skipped the call.
  result<std::string> call_handler(const invocation& x);
  /// Once there have been so many entries.
  void compare_if_due(index_t before);

  // actor_machine_visitors.cpp
  /// The reply to a request whose rule doesn't hold. `run` gets the call of the rule's query.
  template <class Run>
  [[nodiscard]] std::optional<apply_result> deny(const invocation& x, Run run) const;
  std::optional<apply_result> deny_command(const invocation& x);
  [[nodiscard]] std::optional<apply_result> deny_query(const invocation& x) const;

  // actor_machine_calls.cpp
  /// Converts the JSON of a successful call to the last argument of its continuation.
  [[nodiscard]] result<std::string> read_answer(const std::string& continuation,
                                                std::string_view json) const;
  [[nodiscard]] std::vector<messaging::attempt_report>
  read_answers(messaging::raw_reports&& reports) const;
  void publish_calls();

  // actor_machine_timers.cpp
  [[nodiscard]] agenda read_agenda(const agenda_query& x) const;
  void add_timer(std::string_view actor, effect x);
  void move_timers_into_table();
  void take_timer_names(effects& asked, const std::string& actor);
  /// A timer has come or was skipped. Frees its name, or sets it again if it repeats.
  void use_up_timer(const messaging::timer_id& id, const messaging::stored_timer& timer);
  /// Removes a timer of the table without running its handler.
  void skip_timer(const messaging::timer_id& id);
  apply_result apply_due(uint64_t id);
  apply_result apply_timer(const messaging::timer_id& id);
  apply_result run_timer(const messaging::timer_id& id);
  /// Executes the message of `due_`.
  apply_result run_due(const std::string& actor);

  // actor_machine_containment.cpp
  apply_result apply_containment(own_command kind, std::string_view command);
  apply_result apply_control(actor_control x);
  /// `is_skipped`: an operator has left out the entry, so no handler runs.
  void unpark(const std::string& actor, bool is_skipped);
  [[nodiscard]] std::optional<error> refusal_of_paused(std::string_view actor) const;
  bool pause(std::string_view actor, messaging::pause_cause cause);
  void abandon(const abandoned_effects& x);
  bool resend(messaging::envelope x);
  void report_dead_letter();
  /// A message that an actor of this group sends to itself.
  [[nodiscard]] messaging::envelope to_itself(std::string_view actor,
                                              handlers::encoded_message content) const;

  // actor_machine_trace.cpp
  /// Calls `execute`. In a test, it also reports the input and the outcome to the probe.
  result<std::string> execute_probed(const invocation& x);

  // actor_machine_reports.cpp
  [[nodiscard]] std::string show_state(std::string_view actor) const;
  [[nodiscard]] std::vector<std::string> list_paused() const;
  [[nodiscard]] std::string name_backlogged_sender() const;
  [[nodiscard]] std::string inspect_actor(std::string_view actor) const;

  // actor_machine_versions.cpp
  /// Null: the state keeps itself. A machine without a node makes it at its first use.
  [[nodiscard]] upgrades::group_version* version() const;
  apply_result apply_switch(const upgrades::version_record& next);
  apply_result apply_layout(std::string_view command);
  /// Nothing if the group's version has the message. `name` is empty for a request.
  [[nodiscard]] std::optional<error> refusal_of_new(uint32_t message, std::string_view name) const;
  [[nodiscard]] std::optional<error> refusal_of_arguments(const invocation& x) const;
  /// Runs a handler for an entry of the log, unless its arguments are newer than the group.
  result<std::string> run_in_version(const invocation& x);
  void drop_new_messages(effects& asked) const;
  /// So that replicas with different versions of CAF store the same names.
  void use_recorded_spellings(effects& asked) const;
  /// The bytes that a node with the other version of CAF would have made of this request.
  [[nodiscard]] std::optional<shared_bytes> in_other_spelling(std::string_view request) const;
  /// The bytes that this request would have had before the last switch, if they differ.
  [[nodiscard]] std::optional<shared_bytes> as_before_switch(std::string_view request) const;
  [[nodiscard]] apply_result convert_result(std::string_view query) const;

  mutable std::shared_ptr<upgrades::group_version> version_ = tells_.version;
  digest_votes votes_;
  call_guard* guard_ = nullptr;
  mutable int64_t announced_ns_ = messaging::never_ns; ///< Since the agenda was last read.
  int64_t next_dead_letter_line_ns_ = 0;
  uint64_t probed_effects_ = 0; ///< A hash of the last handler's effects, if there is a probe.
  bool has_news_for_relay_ = false;
  bool have_pauses_changed_ = false;
  bool depends_on_program_ = false; ///< An entry since the loaded snapshot needs this program.
};

} // namespace caucus
