// The routes of `control_api` that recover or restore a group after it has lost its majority.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/percent.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

enum class recovery_verb : uint8_t { recover, upload, restore };

constexpr auto recovery_verbs =
  std::to_array<std::pair<std::string_view, recovery_verb>>({{"recover", recovery_verb::recover},
                                                             {"upload", recovery_verb::upload},
                                                             {"restore", recovery_verb::restore}});

std::optional<std::string> uploaded_bytes(const std::string& body) {
  const auto fields = parse_body(body, body.size());
  const auto bytes = fields.find("bytes");
  return bytes != fields.end() && bytes->is_string()
           ? http::from_percent(bytes->get_ref<const std::string&>())
           : std::nullopt;
}

} // namespace

bool control_api::serve_recovery(const http::exchange_ptr& exchange) const {
  const auto& request = exchange->asked();
  if (request.path == "/v1/init") { // A node that still awaits `caucus init` has its own handler.
    if (!reject_if_invalid(exchange, "POST"))
      exchange->answer(
        error_response(409, {errc::invalid_change, "this node belongs to a cluster already"}));
    return true;
  }
  const auto matched = match_verb(request.path, "/v1/groups/", recovery_verbs);
  if (!matched)
    return false;
  const bool is_dry_run = matched->second == recovery_verb::recover && request.method == "GET";
  auto* found_service = cluster_or_reject(exchange, is_dry_run ? "GET" : "POST");
  if (found_service == nullptr)
    return true;
  auto& service = *found_service;
  const cluster_report report{setup_.node, service.copy()};
  const auto name = http::from_percent(matched->first).value_or("");
  const admin_request parameters{exchange};
  const auto upload = parse_number_or_zero(parameters.parameter("upload"));
  if (matched->second == recovery_verb::recover) {
    service.submit(cluster::recovery_request{name, !is_dry_run},
                   [exchange, report](const result<cluster::recovery_plan>& plan) {
                     exchange->answer(plan ? json_response(report.recovery(*plan))
                                           : cluster_error_response(plan.reason()));
                   });
  } else if (matched->second == recovery_verb::upload) {
    if (auto bytes = uploaded_bytes(request.body))
      service.submit(cluster::backup_part{upload,
                                          parse_number_or_zero(parameters.parameter("offset")),
                                          *std::move(bytes)},
                     respond_when_done(exchange, [] { return "{}\n"; }));
    else
      exchange->answer(
        error_response(400, {errc::malformed, R"(expected {"bytes":"PERCENT-ENCODED"})"}));
  } else if (auto command = setup_.read_begin(request.body)) {
    command->name = name;
    service.submit(
      cluster::import_request{*std::move(command), upload},
      respond_when_done(exchange, [report, name] { return report.group(name, true); }));
  } else {
    exchange->answer(error_response(400, command.reason()));
  }
  return true;
}

} // namespace caucus
