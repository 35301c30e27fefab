#pragma once

#include "actors/admin/node_view.hpp"

namespace caucus {

/// The outside calls of the groups that one node leads, or their sum over all nodes.
struct destination_report {
  struct figures {
    uint64_t waiting = 0; ///< All unfinished calls. The next four are among them.
    uint64_t running = 0;
    uint64_t failing = 0;
    uint64_t held = 0;         ///< After a restore.
    uint64_t unconfigured = 0; ///< Their leader's node lacks the destination.
    bool is_paused = false;
    bool is_disabled = false;
    bool has_held_groups = false; ///< With or without calls.
    std::string last_failure{};
  };

  std::map<std::string, figures> by_name{};

  static destination_report of(const node_view& node);

  void add(const std::string& name, const figures& more);
  void add_warnings(std::vector<std::string>& warnings) const;
};

} // namespace caucus
