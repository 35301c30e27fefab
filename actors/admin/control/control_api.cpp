#include "actors/admin/control/control_api.hpp"

#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/http/cross_site.hpp"
#include "actors/admin/http/json_responses.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/media_type.hpp"

#include <caf/send.hpp>

#include <algorithm>
#include <array>

namespace caucus {

namespace {

constexpr std::string_view groups_root = "/v1/groups/";
constexpr std::string_view level_path = "/v1/log-level";
constexpr std::string_view backup_verb = "backup";
constexpr std::array<std::string_view, 5> group_verbs{"transfer", "step-down", "snapshot",
                                                      "members", backup_verb};

} // namespace

bool control_api::reject_if_invalid(const http::exchange_ptr& exchange,
                                    std::string_view method) const {
  const auto refuse = [&](unsigned status, const error& failure) {
    auto response = error_response(status, failure);
    if (status == 405)
      response.headers.emplace_back("Allow", method);
    exchange->answer(std::move(response));
    return true;
  };
  if (exchange->asked().method != method)
    return refuse(
      405, {errc::invalid_argument, "this path takes " + std::string{method} + " requests only"});
  if (const auto refusal_text = cross_site_refusal(*exchange, setup_.node.options);
      !refusal_text.empty())
    return refuse(403, {errc::identity_mismatch, refusal_text});
  if (method == "POST"
      && !http::is_media_type(exchange->header("Content-Type"), "application/json"))
    return refuse(400, {errc::invalid_argument,
                        "the request needs the header 'Content-Type: application/json' and a body "
                        "such as {}"});
  return false;
}

cluster::service* control_api::cluster_or_reject(const http::exchange_ptr& exchange,
                                                 std::string_view method) const {
  // GET needs no cross-site check, because a browser hides the response from other sites' pages.
  if ((method != "GET" || exchange->asked().method != method)
      && reject_if_invalid(exchange, method))
    return nullptr;
  if (!setup_.cluster)
    exchange->answer(error_response(409, setup_.cluster.reason()));
  return setup_.cluster ? *setup_.cluster : nullptr;
}

bool control_api::serve(const http::exchange_ptr& exchange) const {
  const std::string_view path = exchange->asked().path;
  if (serve_cluster(exchange) || serve_recovery(exchange) || serve_messages(exchange)
      || serve_balance(exchange) || serve_versions(exchange) || serve_stops(exchange)
      || serve_actor_control(exchange) || serve_discard(exchange) || serve_skips(exchange)
      || serve_destinations(exchange) || serve_issuer(exchange) || serve_token(exchange))
    return true;
  if (path == level_path) {
    if (!reject_if_invalid(exchange, "POST"))
      change_level(exchange);
    return true;
  }
  if (!path.starts_with(groups_root))
    return false;
  const auto rest = path.substr(groups_root.size());
  const auto slash = std::min(rest.find('/'), rest.size());
  const auto verb = rest.substr(std::min(slash + 1, rest.size()));
  if (std::find(group_verbs.begin(), group_verbs.end(), verb) == group_verbs.end())
    return false;
  if (!reject_if_invalid(exchange, verb == backup_verb ? "GET" : "POST"))
    change_group(exchange, rest.substr(0, slash), verb);
  return true;
}

void control_api::change_level(const http::exchange_ptr& exchange) const {
  const auto level = setup_.read_level(exchange->asked().body);
  if (!level)
    return exchange->answer(error_response(400, level.reason()));
  const auto before = setup_.node.context.lines->set_least(*level);
  exchange->answer(json_response(R"({"node":)" + std::to_string(setup_.node.options.id.value())
                                 + R"(,"level":")" + std::string{to_string(*level)} + R"(","was":")"
                                 + std::string{to_string(before)} + "\"}\n"));
}

void control_api::change_group(const http::exchange_ptr& exchange, std::string_view name,
                               std::string_view verb) const {
  const auto decoded = http::from_percent(name);
  if (!decoded)
    return exchange->answer(
      error_response(400, {errc::malformed, "the group's name isn't percent-encoded"}));
  const auto record = setup_.cluster ? (*setup_.cluster)->copy().find(*decoded) : nullptr;
  if (verb == "members" && record && is_placed(record->generation))
    return exchange->answer(error_response(
      409,
      {errc::invalid_change,
       "the cluster chooses the members of this group: use configure, drain, leave or remove"}));
  const auto group = setup_.find_group(*decoded);
  if (!group)
    return exchange->answer(no_replica_response(group.reason()));
  if (verb == backup_verb) {
    // Restoring files that were copied one after the other, without holding the groups' messages,
    // would duplicate or lose messages.
    if (const auto gauge = setup_.node.reports.actors->find(*decoded);
        gauge && gauge->is_delivering
        && admin_request{exchange}.parameter("with-messages") != "true")
      return exchange->answer(error_response(
        409, {errc::invalid_argument,
              "this group exchanges messages with others, so a consistent backup needs this "
              "release's caucus; for its file alone, add ?with-messages=true"}));
    caf::anon_send(setup_.actor,
                   control_start_backup{std::make_shared<backup_download>(
                     backup_download{.exchange = exchange, .group = *group, .name = *decoded})});
    return;
  }
  auto change = setup_.read_change(verb, exchange->asked().body);
  if (!change)
    return exchange->answer(error_response(400, change.reason()));
  caf::anon_send(setup_.actor, control_change{exchange, *group, *std::move(change)});
}

} // namespace caucus
