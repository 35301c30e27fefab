#pragma once

#include "actors/admin/health/leader_samples.hpp"
#include "actors/admin/node_view.hpp"
#include "actors/admin/peers/peer_page_client.hpp"
#include "actors/admin/replicas/replica_inspector.hpp"
#include "actors/cluster/health/stop_advice.hpp"

#include <functional>
#include <memory>
#include <string>

namespace caucus {

/// Whether nodes may stop, while not all nodes report their replicas. Only a leader knows its
/// followers' progress, so each node is queried about the groups that it leads. Thread-safe.
class leader_poll {
public:
  using group_finder = std::function<result<group_actor>(const std::string& name)>;

  /// `node` and `peers` must stay valid until `close` has returned.
  leader_poll(const node_view& node, group_finder find, peer_page_client& peers)
    : node_{node}, find_{std::move(find)}, peers_{peers} {}

  /// Whether as many scans are running as may.
  [[nodiscard]] bool is_busy() const;
  /// `nodes` are the request's node, or those of its zone.
  void advise(stop_request request, const std::set<node_id>& nodes,
              std::function<void(stop_advice)> done);
  /// Assesses the groups that this node leads and in which one of `nodes` votes. If this node is
  /// one of `nodes`, also assesses its leaderless groups.
  void scan_groups(std::set<node_id> nodes, std::function<void(stop_risks)> done);
  /// Drops pending requests without a response. Call this before closing `peers`.
  void close() { replicas_.close(); }

private:
  struct group_scan;
  struct pending_request;

  [[nodiscard]] std::vector<std::string> choose_groups(group_scan& scan) const;
  void on_first_sample(const std::shared_ptr<group_scan>& scan,
                       const std::vector<replica_answer>& answers);
  void on_second_sample(const std::shared_ptr<group_scan>& scan,
                        const std::vector<replica_answer>& answers);
  [[nodiscard]] stop_risk unreported(const std::string& group) const;
  [[nodiscard]] leader_sample describe(const std::string& name,
                                       const group_members& reported) const;
  /// Fills in what this node knows without any query: its peers, and the groups in which it votes.
  void count_groups(pending_request& pending) const;
  void query_nodes(const std::shared_ptr<pending_request>& pending,
                   const std::set<node_id>& stopping);

  const node_view& node_;
  const group_finder find_;
  peer_page_client& peers_;
  /// Each scan holds a copy, so `use_count` counts the scans.
  std::shared_ptr<void> scan_slots_ = std::make_shared<int>();
  replica_inspector replicas_;
};

} // namespace caucus
