#pragma once

#include "apps/kv/members/client_gate.hpp"
#include "apps/kv/members/cluster_tracker.hpp"
#include "apps/kv/members/member_file.hpp"

#include <caucus/node.hpp>

#include <condition_variable>
#include <thread>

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
  ~own_membership();
  own_membership(const own_membership&) = delete;
  own_membership& operator=(const own_membership&) = delete;

private:
  using clock = std::chrono::steady_clock;

  void run();
  void follow_as_member();
  /// Returns true once the process should end.
  bool follow_as_outsider();

  dependencies deps_;
  bool was_member_;
  bool has_reported_removal_ = false;
  bool has_reported_write_failure_ = false;
  std::optional<clock::time_point> outside_since_;

  std::mutex mutex_; ///< Guards `is_stopped_`.
  std::condition_variable stopped_;
  bool is_stopped_ = false;
  std::thread thread_;
};

} // namespace kv
