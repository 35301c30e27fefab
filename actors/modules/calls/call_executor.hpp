#pragma once

#include "actors/call/envelope.hpp"
#include "actors/modules/common/state_store.hpp"
#include "actors/modules/comparison/trace.hpp"
#include "actors/modules/effects/pending_effects.hpp"
#include "actors/modules/pauses/pauses.hpp"
#include "actors/modules/versions/versions.hpp"

namespace caucus::modules {

/// Decides whether a handler runs: by the group's version, by access rules that depend on the
/// actor's state (ADR 0067), by pauses, and by an operator's skips.
///
/// A reply is a result as `handlers::read_result` reads it, also if that is the handler's error.
class call_executor final : public machine_module {
public:
  call_executor(machine_context& context, command_target& target, const state_store& states,
                const versions& version, const pauses& paused, const pending_effects& pending,
                trace& hashes)
    : context_{context},
      target_{target},
      states_{states},
      versions_{version},
      pauses_{paused},
      effects_{pending},
      trace_{hashes} {}

  void declare(command_table& table) override;

  /// A client's command, whose key is ignored here. `call` is missing if it didn't parse.
  apply_result execute(const std::optional<call_envelope>& call);
  /// A client's query.
  [[nodiscard]] apply_result evaluate(const std::optional<call_envelope>& call) const;
  /// The reply to a client's command whose rule doesn't hold.
  std::optional<apply_result> find_denial(const call_envelope& call);

  /// Runs the handler of a command or query for an entry of the log, unless its arguments are newer
  /// than the group's version.
  result<std::string> run_in_version(const invocation& x);
  /// The same for arguments that the group has written itself.
  result<std::string> run(const invocation& x);

  void set_guard(call_guard* guard) noexcept { guard_ = guard; }
  /// Whether the current entry has reached a command's handler.
  [[nodiscard]] bool has_run_command() const { return last_command_ == context_.now.index; }

private:
  /// Without a row if this program has none.
  [[nodiscard]] invocation invocation_of(const std::optional<call_envelope>& call) const;
  [[nodiscard]] std::optional<error> refusal_for_pause(const invocation& x) const;
  /// `run_rule` gets the call of the rule's query.
  template <class Run>
  [[nodiscard]] std::optional<apply_result> check_rule(const invocation& x, Run run_rule) const;
  std::optional<apply_result> check_command_rule(const invocation& x);
  /// In a test, it also reports the input and the outcome to the probe.
  result<std::string> execute_probed(const invocation& x);

  machine_context& context_;
  command_target& target_;
  const state_store& states_;
  const versions& versions_;
  const pauses& pauses_;
  const pending_effects& effects_;
  trace& trace_;
  call_guard* guard_ = nullptr;
  std::optional<index_t> last_command_;
};

} // namespace caucus::modules
