#pragma once

#include "actors/cluster/directory_search.hpp"
#include "actors/cluster/keeper.hpp"
#include "actors/cluster/order_book.hpp"
#include "actors/cluster/replica_set.hpp"
#include "actors/cluster/reporter.hpp"

namespace caucus::cluster {

/// A node's part in the cluster's affairs: has the parts that do the work, and gives them their
/// turns. All functions are for errands of its runner.
class steward {
public:
  explicit steward(workplace& at);

  /// `stored`: the directory and the placed groups, as the log has them.
  void start(std::vector<persistence::recovered_group> stored);
  void offer(const std::string& kind, const handler_table& table);
  void take(order what, int64_t patience_ns, callback<uint64_t> done);
  survey_answer answer(uint64_t from, survey asked);
  void close();

private:
  void tick();
  void on_found(const survey_answer& first);
  void on_round();
  /// Logs what has become of nodes, and keeps removed ones out.
  void follow_nodes();
  /// While this node is drained.
  void give_leads_away();

  workplace& at_;
  directory_search search_;
  directory_link link_;
  replica_set replicas_{at_, link_};
  reporter reporter_{at_, link_};
  order_book orders_{at_, link_};
  std::shared_ptr<keeper> keeper_;
  std::shared_ptr<const roster> logged_; ///< Null until the copy is fresh.
  node_set banned_;
  std::string led_cursor_;
};

} // namespace caucus::cluster
