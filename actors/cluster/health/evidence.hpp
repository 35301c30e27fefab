#pragma once

#include "actors/cluster/health/health_page.hpp"
#include "actors/cluster/health/voter_problems.hpp"

#include <utility>

namespace caucus::cluster {

/// What one node has heard from all nodes about their replicas, itself included. Pure.
class health_evidence {
public:
  struct host {
    /// Why its reports aren't current: it is `disconnected`, `refused` or `unresponsive`.
    voter_state link{.problem = voter_problem::disconnected};
    host_facts facts{};
    replica_table::stuck_handlers stuck{};
    replica_table::position position{};

    [[nodiscard]] bool is_reporting() const { return link.problem == voter_problem::none; }
  };
  /// The reports about one group, current or not.
  using reports = std::vector<std::pair<node_id, replica_facts>>;

  /// The groups whose facts may have changed.
  struct changes {
    bool is_everything = false;
    std::set<std::string> groups{};
  };

  void set_link(node_id node, const voter_state& link);
  /// After the last page the node is reporting.
  void add_page(node_id node, health_page page);
  /// Forgets the nodes that aren't among these.
  void keep_only(const std::set<node_id>& nodes);
  [[nodiscard]] changes take_changes() { return std::exchange(changes_, {}); }

  [[nodiscard]] const std::map<node_id, host>& hosts() const { return hosts_; }
  [[nodiscard]] const host& host_of(node_id node) const;
  [[nodiscard]] const std::map<std::string, reports>& groups() const { return groups_; }
  [[nodiscard]] const reports& reports_of(const std::string& group) const;

private:
  void forget_replicas(node_id node);
  void set_replica(node_id node, const std::string& group, std::optional<replica_facts> facts);

  std::map<node_id, host> hosts_;
  std::map<std::string, reports> groups_;
  changes changes_{.is_everything = true};
};

} // namespace caucus::cluster
