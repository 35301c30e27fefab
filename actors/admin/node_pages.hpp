#pragma once

#include "actors/admin/health/node_checks.hpp"
#include "actors/admin/health/stop_page.hpp"
#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/http/mounted_pages.hpp"
#include "actors/admin/metrics/metrics_page.hpp"
#include "actors/admin/peers/peer_page_client.hpp"
#include "actors/admin/status/group_pages.hpp"
#include "actors/admin/status/overview_page.hpp"
#include "actors/admin/status/peer_status_cache.hpp"

#include <optional>
#include <vector>

namespace caucus {

/// The HTTP router of a node's port. Serves the health, status and metrics pages, and dispatches to
/// the control API and to the program's own handlers. The runtime owns it. Thread-safe; requests
/// arrive until the transport has stopped.
class node_pages {
public:
  using group_finder = group_pages::group_finder;

  /// The arguments must stay valid until the last request has been served.
  node_pages(const node_view& node, std::function<node_health()> health,
             group_finder find_group = {});
  ~node_pages() { close(); }
  node_pages(const node_pages&) = delete;
  node_pages& operator=(const node_pages&) = delete;

  /// Never throws, and blocks only while one of the program's handlers runs.
  void serve(const http::exchange_ptr& exchange) const;
  /// Serves only the node's read-only pages. Used for requests from other nodes.
  void serve_own(const http::exchange_ptr& exchange) const;
  /// Call this after the last request.
  void close();
  [[nodiscard]] bool is_ready() const { return checks_.is_ready(); }
  /// `POST /v1/may-stop/reserve`, once `control_api` has checked the request.
  void reserve_stop(const http::exchange_ptr& exchange);
  /// Call this before the first request. `service` outlives the requests.
  void set_cluster(cluster::service* service) noexcept { cluster_ = service; }
  [[nodiscard]] http::response metrics() { return metrics_.answer(checks_.is_ready()); }
  [[nodiscard]] mounted_pages& mounted() noexcept { return mounted_; }
  [[nodiscard]] const mounted_pages& mounted() const noexcept { return mounted_; }
  /// Sets the handler for the routes that change something. The handler returns false for any other
  /// path. Call this before the first request.
  void set_control_handler(std::function<bool(const http::exchange_ptr&)> handler) {
    control_handler_ = std::move(handler);
  }

private:
  /// A read-only route. Routes that change something belong to `control_api`.
  struct page {
    std::string_view path; ///< `*` matches one segment.
    page_handler run;
    bool is_public = false; ///< Also served to clients without a certificate.
  };

  [[nodiscard]] std::vector<page> all_pages();
  /// The handler refuses requests unless `set_cluster` has given it a service.
  [[nodiscard]] page_handler
  with_cluster(std::function<void(const admin_request&, cluster::service&)> run);
  void check(node_checks::probe kind, const admin_request& request) const;
  void show_home(const admin_request& request) const;
  void show_status(const admin_request& request);
  void list_groups(const admin_request& request) const;

  const node_view& node_;
  cluster::service* cluster_ = nullptr;
  node_checks checks_;
  metrics_page metrics_{node_};
  mounted_pages mounted_;
  peer_page_client peers_;
  peer_status_cache conditions_{node_.peers, peers_};
  group_pages groups_;
  stop_page stop_{node_, peers_};
  int64_t started_ms_;
  overview_page overview_{node_, peers_, started_ms_};
  const std::vector<page> pages_;
  std::function<bool(const http::exchange_ptr&)> control_handler_;
};

} // namespace caucus
