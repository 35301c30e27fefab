#pragma once

#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/node_view.hpp"
#include "actors/admin/peers/peer_poll.hpp"
#include "actors/cluster/health/health_board.hpp"

#include <map>
#include <set>
#include <string>

namespace caucus {

/// Serves `GET /v1/replicas`: one page of the cluster's groups, with the role of each replica. The
/// cost depends on the page size and the number of nodes, not on the number of groups.
class replica_map {
public:
  struct range {
    std::string prefix{};
    std::string after{}; ///< The last name of the previous page.
    size_t limit = 20;
  };

  static constexpr size_t limit_max = 100;

  /// Responds to the request, after polling the peers unless it is `local`. `node` must outlive
  /// `peers`.
  static void show(const node_view& node, peer_page_client& peers, const admin_request& request);

  /// Returns this node's contribution: its first replicas in the range, up to one more than the
  /// limit.
  static std::string local_json(const node_view& node, const range& wanted);

  explicit replica_map(range wanted) : wanted_{std::move(wanted)} {}

  /// Adds a node's `local_json`, or the reason why it is missing.
  void add_answer(node_id node, const result<std::string>& answer);
  /// Adds where replicas should be. This also shows groups that no answering node has open.
  void add_catalog(const cluster::catalog_copy& catalog);
  /// Adds the verdicts on the groups so far, and the shards that are missing.
  void add_health(const cluster::health_board& board);
  [[nodiscard]] std::string to_json() const;

private:
  struct replica {
    std::string role{};
    uint64_t term = 0;
    uint64_t lag_entries = 0;
    std::string problem{};
  };
  struct group {
    std::map<node_id, replica> replicas{};
    std::set<node_id> expected{};
    bool is_closed = false;
    std::optional<health_verdict> verdict{};
  };

  [[nodiscard]] bool has_answered(node_id node) const;
  /// Returns 0 if no node claims to lead the group in the newest term that any replica knows.
  static node_id leader_of(const group& entry);

  range wanted_;
  /// Has an entry for every node, which is empty if the node responded.
  std::map<node_id, std::string> problems_;
  std::map<std::string, group> groups_;
};

} // namespace caucus
