#pragma once

#include "actors/admin/node_view.hpp"
#include "caucus/http.hpp"
#include "caucus/node.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// Returns a phrase to follow a group's name, such as "has no leader".
std::string_view describe(unready_groups::lack missing);

/// The liveness and readiness probes `/livez` and `/readyz`. Their parameters and output follow
/// those of the Kubernetes API server. They read only cached state, so they respond at once even on
/// a busy node. Thread-safe.
class node_checks {
public:
  node_checks(const node_view& node, std::function<node_health()> health)
    : node_{node}, health_{std::move(health)} {}

  enum class probe : uint8_t {
    liveness,  ///< Fails if the node needs a restart.
    readiness, ///< Fails if the node can't serve clients.
  };

  [[nodiscard]] http::response answer(probe kind, std::string_view query) const;
  [[nodiscard]] bool is_ready() const { return describe_condition().state == "ready"; }
  /// `state` is `ready`, `not_ready`, `stopping` or `failed`. `faults` has the reasons, and may
  /// hold a warning even if the node is ready.
  struct condition {
    std::string_view state;
    std::vector<std::string> faults;
  };
  [[nodiscard]] condition describe_condition() const;

private:
  struct check {
    std::string_view name;
    std::string fault; ///< Empty if the check passed.
  };

  [[nodiscard]] std::vector<check> run_checks(probe kind) const;
  [[nodiscard]] std::string fault_of_groups() const;
  [[nodiscard]] std::string certificate_warning() const;

  const node_view& node_;
  std::function<node_health()> health_;
};

} // namespace caucus
