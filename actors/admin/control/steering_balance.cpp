// Another part of steering: the balancer's plan, and its pause.

#include "actors/admin/control/cluster_requests.hpp"
#include "actors/admin/control/steering.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"

namespace caucus {

bool steering::serve_balance(const http::exchange_ptr& x) const {
  const auto& path = x->asked().path;
  const bool reads = path == "/v1/balance";
  const bool pauses = path == "/v1/balance/pause";
  if (!reads && !pauses && path != "/v1/balance/resume")
    return false;
  auto* service = cluster_for(x, reads ? "GET" : "POST");
  if (service == nullptr)
    return true;
  const cluster_report report{*how_.node, service->copy()};
  if (reads)
    service->submit(
      cluster::balance_request{}, [x, report](const result<cluster::balance_report>& plan) {
        x->answer(plan ? json_answer(report.balance(*plan)) : refused_by_cluster(plan.reason()));
      });
  else
    service->submit(cluster::node_command{pauses ? cluster::node_verb::pause_balance
                                                 : cluster::node_verb::resume_balance},
                    answering_with(x, [pauses] {
                      return std::string{R"({"is_paused":)"} + (pauses ? "true" : "false") + "}\n";
                    }));
  return true;
}

} // namespace caucus
