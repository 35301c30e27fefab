// Another part of actor_machine: access rules that depend on an actor's state (ADR 0067).

#include "actors/replicated/machine/actor_machine.hpp"

namespace caucus {

template <class Run>
std::optional<apply_result> actor_machine::deny(const invocation& x, Run run) const {
  constexpr std::string_view returned_true{"\0\1", 2};
  const auto rule = handlers::encoded_sender{x.visitor}.rule();
  if (rule == 0)
    return std::nullopt;
  if (auto refused = refusal_of_new(rule, "the message's rule"))
    return *std::move(refused);
  const auto* row = table_.find(rule);
  result<std::string> reply = std::string{};
  try {
    reply = run(invocation{.row = row != nullptr && !row->is_command ? row : nullptr,
                           .actor = x.actor,
                           .message = rule,
                           .visitor = x.visitor});
  } catch (...) {
    if (row == nullptr)
      throw;
    reply = result_of_thrown(*row);
  }
  if (!reply)
    return reply.reason();
  if (*reply == returned_true)
    return std::nullopt;
  return shared_bytes::copy_of(denied_reply);
}

std::optional<apply_result> actor_machine::deny_command(const invocation& x) {
  auto denied = deny(x, [this](const invocation& rule) -> result<std::string> {
    if (auto refused = refusal_of_paused(rule.actor))
      return *std::move(refused);
    if (rule.row == nullptr)
      throw unreadable_command{"this program lacks the rule of a command in the log"};
    depends_on_program_ = true;
    return call_handler(rule);
  });
  was_denied_ = denied.has_value();
  return denied;
}

std::optional<apply_result> actor_machine::deny_query(const invocation& x) const {
  return deny(x,
              [this](const invocation& rule) { return rule.row != nullptr ? evaluate(rule) : ""; });
}

} // namespace caucus
