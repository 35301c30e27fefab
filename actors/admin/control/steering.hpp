#pragma once

#include "actors/admin/control/steering_desk.hpp"
#include "actors/cluster/catalog/commands.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace caucus {

namespace cluster {
class service;
}

/// What changes something over HTTP, and backups:
///
///     POST /v1/groups/NAME/transfer, step-down, snapshot, members
///     POST /v1/groups/NAME/retry-dead-letters, discard-dead-letters; GET …/dead-letters
///     POST /v1/groups/NAME/hold-messages, renew-hold, release-messages
///     POST /v1/groups/NAME/begin, configure, close, delete, hold, release
///     POST /v1/groups/NAME/recover, upload, restore; GET /v1/groups/NAME/recover
///     POST /v1/nodes/ID/drain, leave, remove, keep
///     GET  /v1/cluster, /v1/cluster/groups
///     GET  /v1/balance; POST /v1/balance/pause, resume
///     GET  /v1/versions; POST /v1/versions/KIND/upgrade
///     POST /v1/log-level
///     GET  /v1/groups/NAME/backup
///
/// Pages of other sites are refused. Called on the HTTP server's thread; thread-safe.
class steering {
public:
  struct setup {
    std::function<result<group_actor>(const std::string& name)> find;
    /// What a body asks for; `what` is the path's last part, such as `transfer`.
    std::function<result<group_change>(std::string_view what, std::string_view body)> read_change;
    std::function<result<log_level>(std::string_view body)> read_level;
    node_context_ptr node;
    steering_actor desk;
    result<caucus::cluster::service*> cluster;
    std::function<result<caucus::cluster::group_command>(std::string_view body)> read_begin;
    /// Whether the group is open here, and has a typed interface.
    std::function<bool(const std::string& name)> is_replicated_actor{};
    std::function<result<caucus::cluster::group_command>(std::string_view body)> read_configure{};
  };

  explicit steering(setup how) : how_{std::move(how)} {}

  /// False: the path is none of these, and nothing has happened.
  bool serve(const http::exchange_ptr& x) const;

private:
  /// Answers what mustn't be done, whatever the request says.
  bool is_refused(const http::exchange_ptr& x, std::string_view method) const;
  /// Null if the request has been refused, also because the node has no catalog.
  [[nodiscard]] cluster::service* cluster_for(const http::exchange_ptr& x,
                                              std::string_view method) const;
  bool serve_balance(const http::exchange_ptr& x) const;
  bool serve_versions(const http::exchange_ptr& x) const;
  /// What concerns the catalog (steering_cluster.cpp).
  bool serve_cluster(const http::exchange_ptr& x) const;
  /// The ways out of a lost majority (steering_recovery.cpp).
  bool serve_recovery(const http::exchange_ptr& x) const;
  /// Dead letters and the holds of backups (steering_messages.cpp).
  bool serve_messages(const http::exchange_ptr& x) const;
  void show_cluster(const http::exchange_ptr& x) const;
  void change_level(const http::exchange_ptr& x) const;
  void change_group(const http::exchange_ptr& x, std::string_view name,
                    std::string_view what) const;

  const setup how_;
};

} // namespace caucus
