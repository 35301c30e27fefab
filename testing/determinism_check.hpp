#pragma once

#include "actors/modules/common/handler_probe.hpp"

#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

namespace caucus::testing {

/// Compares what a command's handler produces on the nodes of a test, and in their replays.
class determinism_check {
public:
  /// For one start of a node. This object must outlive the node.
  std::shared_ptr<handler_probe> make_probe();
  void compare(const handler_probe::execution& x);
  /// Describes the first difference, once. Empty if there is none.
  std::string take_finding() { return std::exchange(finding_, {}); }
  /// The groups that have executed a command.
  [[nodiscard]] const std::set<std::string>& groups() const noexcept { return groups_; }

private:
  struct outputs {
    uint64_t state = 0;
    uint64_t effects = 0;
    uint64_t result = 0;
    bool is_replay = false;
  };
  using outputs_by_input = std::unordered_map<uint64_t, outputs>;

  outputs_by_input newer_;
  outputs_by_input older_;
  std::set<std::string> groups_;
  int64_t probes_ = 0;
  std::string finding_;
  bool has_found_ = false;
};

} // namespace caucus::testing
