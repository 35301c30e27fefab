#pragma once

#include "actors/messages/node_context.hpp"
#include "caucus/http.hpp"
#include "caucus/node.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// To follow a group's name: "has no leader".
std::string_view describe(unready_groups::lack x);

/// Whether a node lives and is ready, for load balancers and whatever restarts programs: `/livez`
/// and
/// `/readyz`, with the parameters and lines of Kubernetes' API server. Looks only at what others
/// have noted, so it answers at once however busy the node is. Thread-safe.
class node_checks {
public:
  node_checks(const node_context& node, std::function<node_health()> health)
    : node_{node}, health_{std::move(health)} {}

  enum class question : uint8_t {
    lives,    ///< Else a restart helps.
    is_ready, ///< To serve clients.
  };

  [[nodiscard]] http::response answer(question asked, std::string_view query) const;
  [[nodiscard]] bool is_ready() const { return describe_condition().state == "ready"; }
  /// `ready`, `not_ready`, `stopping` or `failed`, and why. Even a ready node may have a warning.
  struct condition {
    std::string_view state;
    std::vector<std::string> faults;
  };
  [[nodiscard]] condition describe_condition() const;

private:
  struct check {
    std::string_view name;
    std::string fault; ///< Empty: all is well.
  };

  [[nodiscard]] std::vector<check> look(question asked) const;
  [[nodiscard]] std::string fault_of_groups() const;
  [[nodiscard]] std::string certificate_warning() const;

  const node_context& node_;
  std::function<node_health()> health_;
};

} // namespace caucus
