#pragma once

#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/node_view.hpp"
#include "actors/admin/peers/peer_page_client.hpp"
#include "actors/cluster/health/stop_rule.hpp"

namespace caucus {

namespace cluster {
class service;
}

/// Serves `GET /v1/may-stop` and `POST /v1/may-stop/reserve`: whether all groups keep working while
/// this node, or a zone, is down. Thread-safe.
class stop_page {
public:
  /// `node` and `peers` must stay valid until `peers` is closed.
  stop_page(const node_view& node, peer_page_client& peers) : node_{node}, peers_{peers} {}

  /// With `?zone=NAME`, assesses stopping all nodes of that zone.
  void show(const admin_request& request, cluster::service& service);
  /// The request's method, origin and content type have been checked.
  void reserve(const admin_request& request, cluster::service& service);

private:
  void advise(const admin_request& request, cluster::service& service, const std::string& zone,
              uint64_t reserve_ms);
  /// With TLS, finds the peers that this node couldn't connect to after a restart.
  void probe_links(std::function<void(stop_risks)> done);

  const node_view& node_;
  peer_page_client& peers_;
};

} // namespace caucus
