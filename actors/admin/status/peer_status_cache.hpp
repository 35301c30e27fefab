#pragma once

#include "actors/admin/peers/peer_page_client.hpp"
#include "actors/admin/status/node_report.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

namespace caucus {

/// Caches the status that each peer reports about itself. Queries the peers only on demand, and at
/// most once a second. Thread-safe.
class peer_status_cache {
public:
  using clock = std::chrono::steady_clock;

  static constexpr std::chrono::milliseconds refresh_interval{1000};
  /// A healthy node responds sooner than this.
  static constexpr std::chrono::milliseconds request_timeout{500};
  /// Cached statuses expire after this time.
  static constexpr std::chrono::milliseconds age_max{5000};

  /// `peers` and `pages` must outlive this object.
  peer_status_cache(const peer_context& peers, peer_page_client& pages,
                    std::function<clock::time_point()> now = clock::now)
    : peers_{peers}, pages_{pages}, now_{std::move(now)} {}

  /// Calls `done` when each connected peer has responded or timed out, or at once if the cache is
  /// fresh. `done` may run on any thread, and must neither block nor throw.
  void refresh(std::function<void()> done);
  [[nodiscard]] std::map<node_id, node_report::condition> all() const;

private:
  struct cache_entry {
    node_report::condition condition;
    clock::time_point received_at;
  };

  void on_response(node_id peer, const result<std::string>& page);

  const peer_context& peers_;
  peer_page_client& pages_;
  const std::function<clock::time_point()> now_;
  mutable std::mutex mutex_; ///< Guards what follows.
  std::map<node_id, cache_entry> entries_;
  std::optional<clock::time_point> refreshed_at_;
  size_t outstanding_ = 0;                     ///< Requests without a response.
  std::vector<std::function<void()>> waiting_; ///< Called when `outstanding_` reaches 0.
};

} // namespace caucus
