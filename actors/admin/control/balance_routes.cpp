// The routes of `control_api` that show the balancer's plan, and pause or resume the balancer.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"

namespace caucus {

bool control_api::serve_balance(const http::exchange_ptr& exchange) const {
  const auto& path = exchange->asked().path;
  const bool is_read = path == "/v1/balance";
  const bool pauses = path == "/v1/balance/pause";
  if (!is_read && !pauses && path != "/v1/balance/resume")
    return false;
  auto* service = cluster_or_reject(exchange, is_read ? "GET" : "POST");
  if (service == nullptr)
    return true;
  const cluster_report report{setup_.node, service->copy()};
  if (is_read)
    service->submit(cluster::balance_request{},
                    [exchange, report](const result<cluster::balance_report>& plan) {
                      exchange->answer(plan ? json_response(report.balance(*plan))
                                            : cluster_error_response(plan.reason()));
                    });
  else
    service->submit(cluster::node_command{pauses ? cluster::node_verb::pause_balance
                                                 : cluster::node_verb::resume_balance},
                    respond_when_done(exchange, [pauses] {
                      return std::string{R"({"is_paused":)"} + (pauses ? "true" : "false") + "}\n";
                    }));
  return true;
}

} // namespace caucus
