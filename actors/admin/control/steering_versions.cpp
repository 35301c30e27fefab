// Another part of steering: which programs the nodes run, and the switch to a new one.

#include "actors/admin/control/cluster_requests.hpp"
#include "actors/admin/control/steering.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

bool steering::serve_versions(const http::exchange_ptr& x) const {
  const auto& path = x->asked().path;
  const auto upgrade =
    match_verb(path, "/v1/versions/", std::array{std::pair{std::string_view{"upgrade"}, true}});
  if (!upgrade && path != "/v1/versions")
    return false;
  auto* service = cluster_for(x, upgrade ? "POST" : "GET");
  if (service == nullptr)
    return true;
  if (upgrade)
    service->submit(cluster::upgrade_request{http::from_percent(upgrade->first).value_or("")},
                    [x](const result<uint64_t>& version) {
                      x->answer(version
                                  ? json_answer(R"({"version":)" + std::to_string(*version) + "}\n")
                                  : refused_by_cluster(version.reason()));
                    });
  else
    service->submit(cluster::kinds_request{}, [x](const result<cluster::kind_reports>& all) {
      x->answer(all ? json_answer(cluster_report::versions(*all))
                    : refused_by_cluster(all.reason()));
    });
  return true;
}

} // namespace caucus
