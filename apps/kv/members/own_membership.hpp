#pragma once

#include "apps/kv/members/client_gate.hpp"
#include "apps/kv/members/cluster_tracker.hpp"
#include "apps/kv/members/member_file.hpp"
#include "apps/kv/periodic_task.hpp"

#include <caucus/node.hpp>

namespace kv {

/// Follows this node's own place in the group, on a thread that ends with the object. It reports
/// the node's removal. For a node with etcd's flags, it also keeps the member file up to date, and
/// ends the process after the removal, as etcd does.
class own_membership {
public:
  struct dependencies {
    const caucus::node& node;
    caucus::group_actor group;
    std::shared_ptr<const cluster_tracker> tracker;
    std::shared_ptr<const client_gate> gate;
    std::string data_directory;
    std::optional<member_file> file; ///< Set if the node has etcd's flags.
  };

  explicit own_membership(dependencies deps);

private:
  using clock = std::chrono::steady_clock;

  void follow();
  void follow_as_member();
  /// Returns true once the process should end.
  bool follow_as_outsider();

  dependencies deps_;
  bool was_member_;
  bool has_reported_removal_ = false;
  bool has_reported_write_failure_ = false;
  std::optional<clock::time_point> outside_since_;

  bool has_ended_node_ = false;
  periodic_task task_;
};

} // namespace kv
