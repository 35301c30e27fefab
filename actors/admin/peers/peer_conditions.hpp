#pragma once

#include "actors/admin/peers/peer_pages.hpp"
#include "actors/admin/status/node_report.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

namespace caucus {

/// How other nodes say that they are. Asks them only while somebody wants to know, and at most once
/// a second. Thread-safe.
class peer_conditions {
public:
  using clock = std::chrono::steady_clock;

  static constexpr std::chrono::milliseconds pause{1000};
  /// A node that is well answers sooner.
  static constexpr std::chrono::milliseconds patience{500};
  /// Then what a node has said counts no more.
  static constexpr std::chrono::milliseconds age_max{5000};

  /// Both arguments outlive this.
  peer_conditions(const node_context& node, peer_pages& pages,
                  std::function<clock::time_point()> now = clock::now)
    : node_{node}, pages_{pages}, now_{std::move(now)} {}

  /// Calls `then` once it is known how all are that answer; on any thread, and perhaps at once. It
  /// must neither wait nor throw.
  void refresh(std::function<void()> then);
  [[nodiscard]] std::map<node_id, node_report::condition> all() const;

private:
  struct word {
    node_report::condition said;
    clock::time_point at;
  };

  void hear(node_id from, const result<std::string>& page);

  const node_context& node_;
  peer_pages& pages_;
  const std::function<clock::time_point()> now_;
  mutable std::mutex mutex_; ///< Guards what follows.
  std::map<node_id, word> words_;
  std::optional<clock::time_point> asked_;
  size_t awaited_ = 0;                         ///< Answers.
  std::vector<std::function<void()>> waiting_; ///< For all of them.
};

} // namespace caucus
