#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/metrics/call_metrics.hpp"
#include "apps/kv/metrics/node_metrics.hpp"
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
  /// Call this before the node stops. Later requests are refused.
  void close();

private:
  /// `about` is null if the replica hasn't answered.
  void answer(const caucus::http::exchange_ptr& exchange, const store_about* about);
  [[nodiscard]] std::string server_text(const store_about* about) const;

  const std::shared_ptr<call_metrics> calls_ = std::make_shared<call_metrics>();
  const std::shared_ptr<std::atomic<uint64_t>> leader_changes_ =
    std::make_shared<std::atomic<uint64_t>>(0);
  caucus::leader_listener listener_;
  std::mutex mutex_; ///< Guards the members below.
  std::optional<caucus::node> node_;
  node_metrics_translator translator_;
};

} // namespace kv
