#pragma once

#include "actors/replicated/machine/actor_machine.hpp"

namespace caucus {

/// A command or a question of a replicated actor in the log: which message it is, and its
/// arguments. `prefix` says which actor of a shard it is for.
shared_bytes encode_request(const handler_row& row, const spelling::content& asked,
                            std::string_view prefix = {});

/// Whether each message can be told from the others, and from nothing, in the log and over HTTP.
result<void> check_message_names(const handler_table& table);

/// Runs a table's handlers as the state machine of a group with one actor.
class replicated_machine final : public actor_machine {
public:
  explicit replicated_machine(const handler_table& table, machine_listener tells = {},
                              const std::string& actor = {})
    : actor_machine{table, std::move(tells), actor}, state_{table.state.make(actor)} {}
  replicated_machine(const handler_table& table, state_operations::pointer state)
    : actor_machine{table, {}, {}}, state_{std::move(state)} {}

  /// Of a command whose time had come: that one.
  [[nodiscard]] std::optional<shared_bytes> heard_as(const shared_bytes& command) const override;
  [[nodiscard]] uint64_t digest() const override;
  [[nodiscard]] std::string describe() const override;
  [[nodiscard]] std::optional<index_t> applied_index() const override;
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const override;
  result<void> restore(snapshot_source& from) override;

private:
  apply_result apply_request(std::string_view command) override;
  [[nodiscard]] apply_result answer_request(const shared_bytes& question) const override;
  result<std::string> execute(const invocation& x) override;
  [[nodiscard]] std::string evaluate(const invocation& x) const override;
  [[nodiscard]] state_operations::pointer find_state(std::string_view) const override {
    return state_;
  }
  [[nodiscard]] std::optional<std::string> stored_state(std::string_view) const override;
  [[nodiscard]] std::optional<uint64_t> state_bytes(std::string_view) const override;
  result<void> erase_actor(const std::string&) override {
    return error{errc::rejected_by_machine, "only a named actor can be erased"};
  }
  [[nodiscard]] bool is_receiver(const handlers::addressed_message& x) const override {
    return x.kind.empty();
  }
  [[nodiscard]] uint64_t digest_format() const override;
  void reset_new_fields(const type_versions& limits, bool is_first) override;
  void on_version_change() override;
  /// The same after a command, unless the state is too large for that.
  void reset_after_command();
  /// Adds a small state to the trace, or else the command's result.
  void trace_command(std::string_view result, effects& asked);
  [[nodiscard]] state_operations::pointer copy_state() const;

  state_operations::pointer state_;
  mutable uint64_t format_ = 0; ///< The result of `state_format`; 0 until it is needed.
  bool resets_after_commands_ = false;
};

} // namespace caucus
