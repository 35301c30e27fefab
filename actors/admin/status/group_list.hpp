#pragma once

#include "actors/messages/node_context.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus {

/// A part of a node's groups in order of their names: for `/v1/groups`, whose fields have these
/// names. It takes no longer if there are thousands of others.
struct group_list {
  struct question {
    std::string after{}; ///< The last name of the part before.
    size_t limit = 100;  ///< At most `limit_max`.
    bool only_trouble = false;
  };
  struct group {
    std::string name{};
    std::string role{}; ///< As in `group_status`; empty: it isn't open.
    uint64_t leader = 0;
    uint64_t term = 0;
    uint64_t committed = 0;
    uint64_t applied = 0;
    uint64_t last = 0;
    uint64_t last_term = 0;
    uint64_t executed = 0; ///< A count of entries since the node started, not an index.
    std::string problem{}; ///< To follow the name.
  };

  static constexpr size_t limit_max = 1000;

  node_id node{};
  uint64_t open = 0; ///< All of the node's.
  std::vector<group> groups{};
  std::optional<std::string> next{}; ///< Ask for those after it; none: there are no more.

  static group_list of(const node_context& node, const question& asked);
  [[nodiscard]] std::string to_json() const;
};

} // namespace caucus
