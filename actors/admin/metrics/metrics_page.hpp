#pragma once

#include "actors/admin/metrics/metrics_survey.hpp"
#include "actors/admin/metrics/metrics_text.hpp"
#include "actors/messages/node_context.hpp"
#include "caucus/http.hpp"

#include <chrono>

namespace caucus {

/// `/metrics`: what a node measures, for Prometheus (docs/reference/metrics.md). How many series
/// there are doesn't depend on how many groups. Thread-safe.
class metrics_page {
public:
  explicit metrics_page(const node_context& node) : node_{node} {}

  [[nodiscard]] http::response answer(bool is_ready);

private:
  void tell_node(metrics_text& to, bool is_ready) const;
  void tell_groups(metrics_text& to);
  void tell_commands(metrics_text& to) const;
  void tell_peers(metrics_text& to, const std::map<node_id, uint64_t>& lags) const;
  void tell_storage(metrics_text& to) const;

  const node_context& node_;
  const std::chrono::system_clock::time_point started_ = std::chrono::system_clock::now();
  metrics_survey survey_;
};

} // namespace caucus
