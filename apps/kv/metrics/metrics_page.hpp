#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/metrics/call_metrics.hpp"
#include "transport/http/exchange.hpp"

#include <caucus/node.hpp>

namespace kv {

/// Serves `/metrics` on the client ports: the node's own metrics, and those that etcd's alerts and
/// dashboard use. It needs no credentials. Thread-safe.
class metrics_page : public std::enable_shared_from_this<metrics_page>, private api_backend {
public:
  metrics_page(api_backend backend, caf::actor_system& system, caucus::node node,
               const caucus::group_actor& group);

  [[nodiscard]] call_metrics& calls() const noexcept { return *calls_; }
  void serve(const caucus::http::exchange_ptr& exchange);
  /// As `node::security_file_problems`, but safe after `close`.
  std::string security_file_problems();
  /// Call this before the node stops. Later requests are refused.
  void close();

private:
  /// `about` is null if the replica hasn't answered.
  void answer(const caucus::http::exchange_ptr& exchange, const store_about* about);
  void write_server(caucus::metrics_writer& out, const store_about* about) const;
  /// Repeats some of the node's metrics under etcd's names.
  void write_node(caucus::metrics_writer& out, const caucus::node_measurements& now);

  const std::shared_ptr<call_metrics> calls_ = std::make_shared<call_metrics>();
  const std::shared_ptr<std::atomic<uint64_t>> leader_changes_ =
    std::make_shared<std::atomic<uint64_t>>(0);
  caucus::leader_listener listener_;
  std::mutex mutex_; ///< Guards the members below.
  std::optional<caucus::node> node_;
  /// Of the connected peers. The node knows only the current time, so each scrape adds one.
  std::map<caucus::node_id, caucus::duration_histogram> round_trips_;
};

} // namespace kv
