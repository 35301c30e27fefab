#pragma once

#include "actors/admin/node_view.hpp"
#include "actors/cluster/health/judgement.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus {

/// One page of a node's groups, sorted by name, for `/v1/groups`. The JSON fields have the names of
/// these members. The cost depends on the page size, not on the number of groups.
struct group_list {
  struct filter {
    std::string after{};       ///< The last name of the previous page.
    size_t limit = 100;        ///< At most `limit_max`.
    bool only_trouble = false; ///< Also of groups without a replica on this node.
  };
  struct group {
    std::string name{};
    std::string role{};      ///< As in `group_status`; empty if the group isn't open.
    uint64_t generation = 0; ///< Without the catalog's mark.
    uint64_t leader = 0;
    uint64_t term = 0;
    uint64_t committed = 0;
    uint64_t applied = 0;
    uint64_t last = 0;
    uint64_t last_term = 0;
    uint64_t executed = 0;    ///< A count of entries since the node started, not an index.
    bool lacks_state = false; ///< The replica waits for a snapshot from a peer.
    std::string problem{};    ///< A phrase to follow the name, such as "has no leader".
    std::optional<health_verdict> verdict{};
  };

  static constexpr size_t limit_max = 1000;

  node_id node{};
  uint64_t open = 0; ///< The number of open groups on the node, not on this page.
  std::vector<group> groups{};
  std::optional<std::string> next{}; ///< The `after` of the next page; empty on the last page.

  static group_list of(const node_view& node, const filter& selection);
  [[nodiscard]] std::string to_json() const;
};

} // namespace caucus
