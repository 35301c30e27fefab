#pragma once

#include "actors/admin/metrics/group_scanner.hpp"
#include "actors/admin/node_view.hpp"
#include "caucus/http.hpp"
#include "transport/metrics/metrics_writer.hpp"

#include <chrono>

namespace caucus {

/// Serves `/metrics` for Prometheus (docs/reference/metrics.md). The number of series doesn't
/// depend on the number of groups. Thread-safe.
class metrics_page {
public:
  explicit metrics_page(const node_view& node) : node_{node} {}

  [[nodiscard]] http::response answer(bool is_ready);

private:
  void write_node(metrics_writer& out, bool is_ready) const;
  void write_groups(metrics_writer& out);
  void write_commands(metrics_writer& out) const;
  void write_peers(metrics_writer& out, const std::map<node_id, uint64_t>& lags) const;
  void write_storage(metrics_writer& out) const;

  const node_view& node_;
  const std::chrono::system_clock::time_point started_ = std::chrono::system_clock::now();
  group_scanner scanner_;
};

} // namespace caucus
