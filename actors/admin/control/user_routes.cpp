// The routes of `control_api` that explain an end user's token, and show or change the issuer.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/cluster/rules/issuer_rules.hpp"
#include "actors/cluster/service.hpp"

namespace caucus {

namespace {

std::string issuer_as_json(const cluster::service& service) {
  const auto recorded = service.issuer_in_force().value_or(cluster::issuer_record{});
  return to_json_body(
    nlohmann::ordered_json{{"issuer", recorded.issuer}, {"user_claim", recorded.user_claim}});
}

/// The record that the request asks for. A new issuer doesn't inherit the former one's claim.
result<cluster::issuer_record> read_issuer_change(const http::exchange& exchange,
                                                  cluster::issuer_record changed) {
  const auto issuer = field_of_body(exchange, "issuer");
  const auto claim = field_of_body(exchange, "user_claim");
  if (issuer.is_string() && issuer != changed.issuer)
    changed = {issuer.get<std::string>()};
  if (claim.is_string())
    changed.user_claim = claim.get<std::string>();
  const auto is_text_or_missing = [](const auto& x) { return x.is_string() || x.is_null(); };
  if (!is_text_or_missing(issuer) || !is_text_or_missing(claim)
      || (issuer.is_null() && claim.is_null()) || changed.issuer.empty())
    return error{
      errc::invalid_argument,
      R"(expected {"issuer": "URL", "user_claim": "NAME"} of at most 4096 bytes, or one )"
      "of the two members; the issuer can't be empty"};
  return changed;
}

/// The service's copy of the catalog must be up to date.
void change_issuer(cluster::service& service, const http::exchange_ptr& exchange) {
  const auto recorded = service.copy().all()->users;
  if (recorded.issuer.empty())
    return exchange->answer(error_response(
      409, {errc::invalid_change,
            "the cluster hasn't recorded an issuer yet: that needs a node with --oidc-issuer, and "
              + feature_level::describe(feature_level::release_0_4)}));
  const auto changed = read_issuer_change(*exchange, recorded);
  if (!changed)
    return exchange->answer(error_response(400, changed.reason()));
  if (*changed == recorded)
    return exchange->answer(json_response(issuer_as_json(service)));
  if (field_of_body(*exchange, "is_confirmed") != true)
    return exchange->answer(error_response(
      409, {errc::configuration_mismatch, cluster::describe_change(recorded, *changed)}));
  service.submit(
    cluster::node_command{.verb = cluster::node_verb::change_issuer, .users = *changed},
    respond_when_done(exchange, [&service] { return issuer_as_json(service); }));
}

} // namespace

bool control_api::serve_issuer(const http::exchange_ptr& exchange) const {
  if (exchange->asked().path != "/v1/issuer")
    return false;
  const bool is_change = exchange->asked().method == "POST";
  auto* service = cluster_or_reject(exchange, is_change ? "POST" : "GET");
  if (service == nullptr)
    return true;
  service->submit(cluster::lookup{}, [service, exchange, is_change](const result<uint64_t>& read) {
    if (!read)
      exchange->answer(cluster_error_response(read.reason()));
    else if (is_change)
      change_issuer(*service, exchange);
    else
      exchange->answer(json_response(issuer_as_json(*service)));
  });
  return true;
}

bool control_api::serve_token(const http::exchange_ptr& exchange) const {
  constexpr size_t body_bytes_max = size_t{64} << 10;
  if (exchange->asked().path != "/v1/explain-token")
    return false;
  if (reject_if_invalid(exchange, "POST"))
    return true;
  const auto token = field_of_body(*exchange, "token", body_bytes_max);
  if (token.is_string())
    setup_.explain_token(exchange, token.get<std::string>());
  else
    exchange->answer(error_response(
      400, {errc::invalid_argument, R"(expected {"token": "TOKEN"} of at most 64 KiB)"}));
  return true;
}

} // namespace caucus
