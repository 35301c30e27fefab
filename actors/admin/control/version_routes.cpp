// The routes of `control_api` that list the nodes' program versions and switch to a new version.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

bool control_api::serve_versions(const http::exchange_ptr& exchange) const {
  const auto& path = exchange->asked().path;
  const auto upgrade =
    match_verb(path, "/v1/versions/", std::array{std::pair{std::string_view{"upgrade"}, true}});
  if (!upgrade && path != "/v1/versions")
    return false;
  auto* service = cluster_or_reject(exchange, upgrade ? "POST" : "GET");
  if (service == nullptr)
    return true;
  if (upgrade)
    service->submit(cluster::upgrade_request{http::from_percent(upgrade->first).value_or("")},
                    [exchange](const result<uint64_t>& version) {
                      exchange->answer(
                        version ? json_response(R"({"version":)" + std::to_string(*version) + "}\n")
                                : cluster_error_response(version.reason()));
                    });
  else
    service->submit(cluster::kinds_request{},
                    [exchange](const result<cluster::kind_reports>& kinds) {
                      exchange->answer(kinds ? json_response(cluster_report::versions(*kinds))
                                             : cluster_error_response(kinds.reason()));
                    });
  return true;
}

} // namespace caucus
