#pragma once

#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/peers/peer_poll.hpp"
#include "actors/admin/status/cluster_overview.hpp"

#include <chrono>
#include <mutex>
#include <optional>
#include <vector>

namespace caucus {

/// Serves `/v1/overview`. Polls the other nodes only on demand, and all callers share one poll, so
/// more open consoles don't cause more work in the cluster. `node_pages` owns it. Thread-safe.
class overview_page {
public:
  using clock = std::chrono::steady_clock;

  /// Less than a second, so that a console that asks every second gets new figures each time.
  static constexpr std::chrono::milliseconds reuse_max{750};
  /// Callers that may wait for a running poll. Further ones are refused.
  static constexpr size_t callers_max = 1000;

  /// `node` and `peers` outlive this, and `peers` is closed before this is destroyed.
  overview_page(const node_view& node, peer_page_client& peers, int64_t started_ms,
                std::function<clock::time_point()> now = clock::now)
    : node_{node}, peers_{peers}, started_ms_{started_ms}, now_{std::move(now)} {}

  void show(const admin_request& request);

private:
  node_summary summarize();
  void finish_poll(const peer_answers& answers);

  const node_view& node_;
  peer_page_client& peers_;
  const int64_t started_ms_;
  const std::function<clock::time_point()> now_;

  std::mutex figures_mutex_; ///< Guards the next two members.
  node_summary::group_figures figures_;
  std::optional<clock::time_point> figures_taken_at_;

  std::mutex mutex_; ///< Guards what follows.
  cluster_overview overview_;
  std::string body_;
  std::optional<clock::time_point> polled_at_;
  std::vector<admin_request> callers_; ///< Not empty while a poll runs.
};

} // namespace caucus
