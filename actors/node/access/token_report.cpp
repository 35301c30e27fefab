#include "actors/node/access/token_report.hpp"

#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/json_responses.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

void add_user(nlohmann::ordered_json& report, const users::session& session) {
  report["user"] = session.user.subject;
  report["issuer"] = session.user.issuer;
  report["roles"] = session.user.roles;
  auto& claims = report["claims"] = nlohmann::ordered_json::object();
  for (const auto& [name, value] : session.user.claims)
    claims[name].push_back(value);
  report["expires_ms"] = session.expires_ms;
}

} // namespace

void report_on_token(const visitor_check& visitors, const http::exchange_ptr& request,
                     const std::string& token, visitor_check::key_fetch fetch) {
  using key_fetch = visitor_check::key_fetch;
  if (!visitors.authenticator)
    return request->answer(error_response(
      409, {errc::invalid_option, "this node has no end users: it runs without --oidc-issuer"}));
  auto verdict = visitors.identify(token, fetch);
  if (std::holds_alternative<visitor_check::needs_keys>(verdict)) {
    if (visitors.await_keys(request, std::bind_front(report_on_token, visitors, request, token)))
      return;
    verdict = visitors.identify(token, key_fetch::failed);
  }
  const auto* refusal = std::get_if<gateway::failure>(&verdict);
  nlohmann::ordered_json report{{"node", visitors.node->options.id.value()},
                                {"is_accepted", refusal == nullptr}};
  if (refusal != nullptr)
    report["refusal"] = {
      {"status", refusal->status}, {"error", refusal->code}, {"message", refusal->message}};
  else
    add_user(report, *std::get<users::session_ptr>(verdict));
  const auto finding = visitors.issuer->current();
  auto notes = finding->terms ? finding->terms->rules.notes_on(token) : std::vector<std::string>{};
  if (!finding->mismatch.empty())
    notes.push_back(finding->mismatch);
  if (const auto problem = visitors.fetcher ? visitors.fetcher->current().problem : "";
      !problem.empty())
    notes.push_back("the provider's keys can't be fetched: " + problem);
  report["notes"] = notes;
  request->answer(json_response(to_json_body(report)));
}

} // namespace caucus
