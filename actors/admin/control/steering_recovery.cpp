// A third part of steering: the ways out of a lost majority.

#include "actors/admin/control/cluster_requests.hpp"
#include "actors/admin/control/steering.hpp"
#include "actors/admin/http/page_visit.hpp"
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
  const auto fields = nlohmann::json::parse(body, nullptr, false);
  const auto bytes = fields.find("bytes");
  return bytes != fields.end() && bytes->is_string()
           ? http::from_percent(bytes->get_ref<const std::string&>())
           : std::nullopt;
}

} // namespace

bool steering::serve_recovery(const http::exchange_ptr& x) const {
  const auto& request = x->asked();
  if (request.path == "/v1/init") { // A node that waits for this answers it itself.
    if (!is_refused(x, "POST"))
      x->answer(
        refused_request(409, {errc::invalid_change, "this node belongs to a cluster already"}));
    return true;
  }
  const auto matched = match_verb(request.path, "/v1/groups/", recovery_verbs);
  if (!matched)
    return false;
  const bool is_dry_run = matched->second == recovery_verb::recover && request.method == "GET";
  if (!is_dry_run && is_refused(x, "POST"))
    return true;
  if (!how_.cluster) {
    x->answer(refused_request(409, how_.cluster.reason()));
    return true;
  }
  auto& service = **how_.cluster;
  const cluster_report report{*how_.node, service.copy()};
  const auto name = http::from_percent(matched->first).value_or("");
  const page_visit visit{x};
  const auto upload = whole_number(visit.parameter("upload"));
  if (matched->second == recovery_verb::recover) {
    service.submit(cluster::recovery_request{name, !is_dry_run},
                   [x, report](const result<cluster::recovery_plan>& plan) {
                     x->answer(plan ? json_answer(report.recovery(*plan))
                                    : refused_by_cluster(plan.reason()));
                   });
  } else if (matched->second == recovery_verb::upload) {
    if (auto bytes = uploaded_bytes(request.body))
      service.submit(
        cluster::backup_part{upload, whole_number(visit.parameter("offset")), *std::move(bytes)},
        answering_with(x, [] { return "{}\n"; }));
    else
      x->answer(refused_request(400, {errc::malformed, R"(expected {"bytes":"PERCENT-ENCODED"})"}));
  } else if (auto command = how_.read_begin(request.body)) {
    command->name = name;
    service.submit(cluster::import_request{*std::move(command), upload},
                   answering_with(x, [report, name] { return report.group(name, true); }));
  } else {
    x->answer(refused_request(400, command.reason()));
  }
  return true;
}

} // namespace caucus
