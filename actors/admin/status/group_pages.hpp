#pragma once

#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/node_view.hpp"
#include "actors/admin/peers/peer_page_client.hpp"
#include "actors/admin/replicas/group_page.hpp"
#include "actors/admin/replicas/replica_inspector.hpp"
#include "actors/cluster/health/availability.hpp"

#include <functional>
#include <optional>
#include <string>

namespace caucus {

namespace cluster {
class service;
}

/// Serves the status of a group and the explanation of its availability. Thread-safe.
class group_pages {
public:
  /// Returns this node's replica of a group, or the reason why there is none.
  using group_finder = std::function<result<group_actor>(const std::string& name)>;

  /// `node` and `peers` must stay valid until `close` has returned.
  group_pages(const node_view& node, group_finder find, peer_page_client& peers)
    : node_{node}, find_{std::move(find)}, peers_{peers} {}

  /// `GET /v1/groups/NAME`
  void show(const admin_request& request);
  /// `GET /v1/groups/NAME/why`
  void explain(const admin_request& request, cluster::service& service);
  /// Drops pending requests without a response. Call this before closing `peers`.
  void close() { replicas_.close(); }

private:
  using callback = std::function<void(result<group_page>)>;

  void read_local(const std::string& name, callback done);
  [[nodiscard]] result<availability> explain_by_facts(const std::string& name,
                                                      const result<group_page>& local,
                                                      std::optional<group_facts> facts) const;
  [[nodiscard]] result<group_page> make_page(const std::string& name,
                                             const replica_answer& answer) const;

  const node_view& node_;
  const group_finder find_;
  peer_page_client& peers_;
  replica_inspector replicas_;
};

} // namespace caucus
