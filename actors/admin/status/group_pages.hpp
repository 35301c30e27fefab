#pragma once

#include "actors/admin/health/group_reports.hpp"
#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/node_view.hpp"
#include "actors/admin/peers/peer_page_client.hpp"
#include "actors/admin/replicas/replica_inspector.hpp"

#include <functional>
#include <memory>
#include <string>

namespace caucus {

namespace cluster {
class service;
}

/// Serves the status of a group and the explanation of its availability. Thread-safe.
class group_pages {
public:
  using group_finder = std::function<result<group_actor>(const std::string& name)>;

  /// `node` and `peers` must stay valid until `close` has returned.
  group_pages(const node_view& node, group_finder find, peer_page_client& peers)
    : node_{node}, find_{std::move(find)}, peers_{peers} {}

  /// `GET /v1/groups/NAME`
  void show(const admin_request& request);
  /// `GET /v1/groups/NAME/why`. `service` is null if the node has no catalog.
  void explain(const admin_request& request, cluster::service* service);
  /// Drops pending requests without a response. Call this before closing `peers`.
  void close() { replicas_.close(); }

private:
  struct pending_request;
  using callback = std::function<void(result<group_page>)>;

  void read_local(const std::string& name, callback done);
  /// Responds by the node's own verdict, unless the members' pages tell more.
  void explain_by_facts(const std::shared_ptr<pending_request>& pending,
                        std::optional<group_facts> facts);
  [[nodiscard]] result<group_page> make_page(const std::string& name,
                                             const replica_answer& answer) const;
  /// Returns reports that contain only the state of this node's connections.
  [[nodiscard]] group_reports initial_reports() const;
  [[nodiscard]] std::vector<node_id> peers_to_query(const pending_request& pending) const;
  void query_peers(const std::shared_ptr<pending_request>& pending);

  const node_view& node_;
  const group_finder find_;
  peer_page_client& peers_;
  replica_inspector replicas_;
};

} // namespace caucus
