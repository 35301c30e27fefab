#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/health/comparison_wait.hpp"
#include "actors/cluster/health/readiness.hpp"
#include "actors/cluster/health/stuck_watch.hpp"

#include <deque>

namespace caucus::cluster {

/// Asks all nodes what has changed about their replicas, and keeps the node's `health_board` and
/// its readiness up to date (ADR 0051). It sends nothing to a replica, so sleeping groups stay
/// asleep.
class health_monitor final : public cluster_actor<health_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "health_monitor"; }
  void on_exit() override { waiters_.clear(); }

private:
  struct peer_poll {
    int64_t connected_ns = 0; ///< Tells one connection from the next.
    uint64_t round = 0;       ///< The last one that it has answered, or failed to.
    int64_t asked_ns = 0;
    bool is_under_way = false;
  };
  struct waiter {
    uint64_t round = 0;
    std::function<void(const health_view&)> answer;
  };
  /// What the verdicts depend on, apart from records and reports.
  struct premises {
    std::shared_ptr<const node_list> nodes{};
    std::shared_ptr<const catalog_status> status{};
    bool has_catalog_majority = true;
  };

  // health_monitor.cpp: the rounds.
  void on_timer();
  template <class T, class Answer>
  replies<T> answer_after_round(Answer answer);
  void begin_round();
  void look_for_stuck_handlers();
  void update_link(node_id peer, const known_peers::peer& link);
  void poll(node_id peer);
  void on_page(node_id peer, uint64_t round, const result<health_answer>& answer);
  void read_own_replicas();
  void answer_waiters();

  // health_monitor_verdicts.cpp
  [[nodiscard]] health_view view() const;
  /// Brings the board up to date.
  void judge_changes(const health_view& now);
  void judge(const health_view& now, const std::string& group);
  void update_readiness();
  [[nodiscard]] bool expects_catalog() const;
  [[nodiscard]] trouble_list list_trouble(const health_view& now, const trouble_request& x) const;
  [[nodiscard]] stop_survey survey_stop(const health_view& now, stop_plan plan) const;

  health_evidence evidence_;
  stuck_watch stuck_;
  std::map<node_id, peer_poll> polls_;
  std::deque<waiter> waiters_;
  uint64_t round_ = 0;
  int64_t next_round_ns_ = 0;

  health_evidence::changes changed_records_;
  premises premises_;
  comparison_wait comparisons_;
  std::set<std::string> exempt_from_readiness_;
  bool is_repaired_ = false; ///< It has all that the catalog gives it, or has never lacked it.
};

} // namespace caucus::cluster
