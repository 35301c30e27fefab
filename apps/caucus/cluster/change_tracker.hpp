#pragma once

#include "apps/caucus/nodes/node_response.hpp"

#include <map>
#include <string>
#include <vector>

namespace caucus_tool {

/// Turns successive states of a cluster into the lines that `caucus watch` prints. Each state may
/// come from a different node, which may lag behind the previous one.
class change_tracker {
public:
  /// Takes a response of `/v1/status`, and returns a line for each node that has changed. The first
  /// call reports the nodes that aren't ready.
  std::vector<std::string> update_nodes(const json& status);
  /// Takes the array of groups from `/v1/groups`, and returns a line for each change of leadership.
  /// The first call reports all leaders, unless there are many groups.
  std::vector<std::string> update_groups(const json& groups);

private:
  struct leadership {
    int64_t term = 0;
    int64_t leader = 0;
  };

  std::map<int64_t, std::string> nodes_; ///< The last known state of each node, by id.
  std::map<std::string, leadership> groups_;
  bool has_groups_ = false;
};

} // namespace caucus_tool
