#include "actors/gateway/visitors.hpp"

#include "actors/call/envelope.hpp"
#include "actors/call/visitor.hpp"
#include "actors/data/data_model.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/users/session.hpp"
#include "transport/http/authorization.hpp"

namespace caucus::gateway {

namespace {

/// A user has many workflows, so their names go on after the subject and a colon.
std::string_view owner_of(const addressed_actor& actor) {
  const std::string_view name{actor.name};
  if (!actor.table || !is_workflow(*actor.table))
    return name;
  const auto colon = name.rfind(':');
  return name.substr(0, colon != name.npos ? colon : 0);
}

bool has_allowed_role(const access_rule& rule, const end_user& user) {
  return std::ranges::any_of(rule.roles, [&](const auto& role) { return user.has_role(role); });
}

/// `rule_query` is the query that must return true for the sender, or 0.
void name_sender(addressed_message& call, const end_user& user, uint32_t rule_query) {
  // Reused, so that a call allocates nothing for them.
  thread_local handlers::visitor sender;
  thread_local std::string encoded;
  sender.rule = rule_query;
  sender.user = user;
  encoded.clear();
  static_cast<void>(archive_writer{encoded}(sender)); // Without a sink it can't fail.
  call.visitor_prefix = visitor_prefix(encoded);
}

} // namespace

bool holds_without_state(const access_rule& rule, const end_user& user, std::string_view owner) {
  if (rule.allows_everybody || !user.is_signed_in())
    return rule.allows_everybody;
  return rule.allows_users || (rule.allows_owner && user.subject == owner)
         || has_allowed_role(rule, user);
}

bool admits_caller(const access_rule& rule, const end_user& caller) {
  return rule.allows_callers || rule.allows_everybody || has_allowed_role(rule, caller);
}

failure closed_to_caller(const std::string& what) {
  return {403, "forbidden",
          "this " + what
            + " has rules that don't admit this caller: send a user's token, give the caller a "
              "role that allow_role names, or add expose() in the program"};
}

failure sign_in_needed() {
  return {401, "unauthenticated",
          "a user's token is needed, in the header 'Authorization: Bearer TOKEN'"};
}
failure token_expired() { return token_refused("the token has expired"); }

std::optional<failure> admit_sender(addressed_message& call, const http::exchange& request) {
  if (const auto* caller = users::caller_of(request)) {
    if (!admits_caller(call.message->rule, *caller))
      return closed_to_caller("message");
    name_sender(call, *caller, 0);
    return std::nullopt;
  }
  const auto* session = users::visitor_of(request);
  if (session == nullptr)
    return std::nullopt;
  const auto& rule = call.message->rule;
  const bool holds = holds_without_state(rule, session->user, owner_of(call.actor));
  if (!holds && !session->user.is_signed_in())
    return sign_in_needed();
  if (rule == access_rule{})
    return failure{403, "forbidden", "this message has no rule, so it is closed to users"};
  if (!holds && rule.query == 0)
    return denied_by_rule();
  name_sender(call, session->user, holds ? 0 : rule.query);
  call.is_from_visitor = true;
  return std::nullopt;
}

std::string scoped_key(const http::exchange& request, std::string_view key) {
  const auto* session = users::visitor_of(request);
  if (session == nullptr)
    return std::string{key};
  const auto digest = http::digest_of_token(
    messaging::encode(session->user.issuer, session->user.subject).append(key));
  return '\0' + std::string{digest.begin(), digest.end()}; // No header has that byte.
}

} // namespace caucus::gateway
