#pragma once

#include "actors/admin/control/control_actor.hpp"
#include "actors/admin/node_pages.hpp"
#include "actors/node/access/node_credentials.hpp"
#include "actors/node/groups/local_groups.hpp"
#include "transport/http/lone_port.hpp"

namespace caucus {

class access_gate;
class waiting_node;

/// The node's port and its admin port, and what they serve to those who aren't peers: clients and
/// HTTP requests.
class node_ports {
public:
  node_ports(caf::actor_system& system, const node_parts& parts, local_groups& groups,
             std::function<node_health()> health);

  /// Reads the tokens, keys and destinations. Call this first.
  result<void> open_access();
  /// Binds the node's port, and those of `admin` and `user_listen` if they were given.
  result<void> bind();
  /// Blocks while a process without an id answers on the ports; see `waiting_node`.
  result<cluster::entry_answer> wait_for_id(const std::string& objection = {});
  /// Sets up all routes. `cluster` is null without `has_cluster_layer`.
  transport::visitors serve(std::shared_ptr<cluster::service> cluster, control_handle control,
                            uint64_t http_threads);
  /// Until this is called, the admin port says that the node is starting.
  void note_started() noexcept {
    has_started_ = true;
    credentials_.note_started();
  }
  [[nodiscard]] bool has_started() const noexcept { return has_started_; }

  // The steps of a stop, in this order.
  void end_streams();
  /// Waits until the ends of the event streams have been sent.
  void await_streams(std::chrono::milliseconds limit);
  void close_http_ports();
  void close_gateway();
  void release();
  /// Whether an HTTP handler runs.
  [[nodiscard]] bool is_answering() const;

  [[nodiscard]] node_pages& pages() noexcept { return pages_; }
  [[nodiscard]] const node_pages& pages() const noexcept { return pages_; }
  [[nodiscard]] const node_view& view() const noexcept { return view_; }

private:
  result<void> open_admin_port();
  result<void> open_user_port();
  void serve_control_api(control_handle control);
  [[nodiscard]] result<caf::strong_actor_ptr> find_for_client(const std::string& name) const;

  caf::actor_system& system_;
  const node_parts& parts_;
  local_groups& groups_;
  std::shared_ptr<access_gate> access_;
  std::shared_ptr<cluster::service> cluster_;
  std::shared_ptr<gateway::actor_finder> actor_finder_;
  node_view view_ = parts_.view();
  node_pages pages_;
  std::atomic<bool> has_started_{false};
  std::mutex mutex_;                           ///< Guards `waiting_node_`.
  std::shared_ptr<waiting_node> waiting_node_; ///< Answers on the ports until there is a cluster.
  std::optional<http::lone_port> admin_port_;
  std::optional<http::lone_port> user_port_;
  node_credentials credentials_{*parts_.node, *parts_.reports};
};

/// An error if `cluster` is null, as it is without `has_cluster_layer`.
result<cluster::service*> require_cluster(cluster::service* cluster);

} // namespace caucus
