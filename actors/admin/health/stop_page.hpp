#pragma once

#include "actors/admin/health/leader_poll.hpp"
#include "actors/admin/http/admin_request.hpp"

namespace caucus {

namespace cluster {
class service;
}

/// Serves `GET /v1/may-stop` and `POST /v1/may-stop/reserve`: whether all groups keep working while
/// this node, or a zone, is down. Thread-safe.
class stop_page {
public:
  /// `node` and `peers` must stay valid until `close` has returned.
  stop_page(const node_view& node, leader_poll::group_finder find, peer_page_client& peers)
    : node_{node}, peers_{peers}, leaders_{node, std::move(find), peers} {}

  /// With `?zone=NAME`, assesses stopping all nodes of that zone. With `?local` and either
  /// `node=ID` or a zone, returns only what `leader_poll` finds here, which is how nodes below
  /// feature level 11 query each other. `service` is null if the node has no catalog.
  void show(const admin_request& request, cluster::service* service);
  /// The request's method, origin and content type have been checked.
  void reserve(const admin_request& request, cluster::service* service);
  /// Drops pending requests without a response. Call this before closing `peers`.
  void close() { leaders_.close(); }

private:
  void advise(const admin_request& request, cluster::service* service, const std::string& zone,
              uint64_t reserve_ms);
  /// With TLS, finds the peers that this node couldn't connect to after a restart.
  void probe_links(std::function<void(stop_risks)> done);
  /// Responds with an error, and returns nothing, if the zone is unknown.
  [[nodiscard]] std::set<node_id> nodes_of(const admin_request& request, const std::string& zone,
                                           node_id single) const;
  [[nodiscard]] bool refuse_if_busy(const admin_request& request) const;

  const node_view& node_;
  peer_page_client& peers_;
  leader_poll leaders_;
};

} // namespace caucus
