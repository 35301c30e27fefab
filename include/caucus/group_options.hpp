#pragma once

#include "base/ids.hpp"

#include <map>
#include <set>
#include <string>

namespace caucus {

/// Where and how a group runs that `node::begin_group` begins.
struct group_options {
  /// 0: as many as `nodes` names, else three. A smaller cluster adds the others when it grows.
  uint64_t replicas = 0;
  /// Where it begins. Other replicas go to the nodes that have the fewest.
  std::set<node_id> nodes{};
  /// In place of the node's options of these names, such as `{"snapshot-entries", 1000}`.
  std::map<std::string, uint64_t> settings{};
};

} // namespace caucus
