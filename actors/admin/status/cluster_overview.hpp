#pragma once

#include "actors/admin/status/node_summary.hpp"

#include <map>
#include <optional>
#include <string>

namespace caucus {

/// `GET /v1/overview`: totals of the whole cluster and a row for each node, computed from two
/// rounds of summaries. A figure that isn't known is `null`, never 0.
struct cluster_overview {
  using round = std::map<node_id, result<node_summary>>;

  /// A rate over a longer time would hide what is happening now.
  static constexpr int64_t interval_ms_max = 10'000;

  int64_t time_ms = 0;
  std::optional<uint64_t> catalog_groups{}; ///< Empty if this node has no catalog.
  round current{};
  round previous{};

  [[nodiscard]] std::string to_json() const;
};

} // namespace caucus
