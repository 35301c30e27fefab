// Another part of actor_machine: access rules that depend on an actor's state (ADR 0067).

#include "actors/replicated/machine/actor_machine.hpp"

namespace caucus {

namespace {

std::optional<apply_result> deny_unless_true(std::string_view reply) {
  constexpr std::string_view returned_true{"\0\1", 2};
  if (reply == returned_true)
    return std::nullopt;
  return shared_bytes::copy_of(denied_reply);
}

} // namespace

std::optional<actor_machine::invocation> actor_machine::rule_of(const invocation& x) const {
  if (!x.visitor || x.visitor->rule == 0)
    return std::nullopt;
  const auto* row = table_.find(x.visitor->rule);
  return invocation{.row = row != nullptr && !row->is_command ? row : nullptr,
                    .actor = x.actor,
                    .message = x.visitor->rule,
                    .visitor = x.visitor};
}

std::optional<apply_result> actor_machine::deny_command(const invocation& x) {
  const auto rule = rule_of(x);
  if (!rule)
    return std::nullopt;
  if (auto refused = refusal_of_new(rule->message, "the message's rule"))
    return *std::move(refused);
  if (auto refused = refusal_of_paused(x.actor))
    return *std::move(refused);
  if (rule->row == nullptr)
    throw unreadable_command{"this program lacks the rule of a command in the log"};
  depends_on_program_ = true;
  std::string reply;
  try {
    reply = *call_handler(*rule);
  } catch (...) {
    reply = result_of_thrown(*rule->row);
  }
  auto denied = deny_unless_true(reply);
  was_denied_ = denied.has_value();
  return denied;
}

std::optional<apply_result> actor_machine::deny_query(const invocation& x) const {
  const auto rule = rule_of(x);
  if (!rule)
    return std::nullopt;
  if (auto refused = refusal_of_new(rule->message, "the message's rule"))
    return *std::move(refused);
  if (rule->row == nullptr)
    return deny_unless_true({});
  try {
    return deny_unless_true(evaluate(*rule));
  } catch (...) {
    return deny_unless_true(result_of_thrown(*rule->row));
  }
}

} // namespace caucus
