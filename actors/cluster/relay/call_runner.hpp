#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/rules/call_hold.hpp"
#include "actors/outside/attempt.hpp"
#include "actors/outside/destination_throttle.hpp"

#include <deque>

namespace caucus::cluster {

/// Sends the outside calls of the groups that this node leads, and reports the answers to them.
/// Each group has one query or command under way at most. It may be lost or repeated:
/// `messaging::call_table` handles one answer for each call.
class call_runner final : public cluster_actor<call_runner_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "call_runner"; }
  void on_exit() override;

private:
  struct calling_group {
    std::string name;
    std::weak_ptr<actor_gauge> gauge;
    std::shared_ptr<const group_gauge> raft;
    group_actor replica;
    messaging::raw_reports raw_reports{};
    std::deque<messaging::attempt_report> reports{};
    std::optional<int64_t> log_ahead_ns{}; ///< The log's time minus the node's, at the last step.
    uint64_t running = 0;
    uint64_t last_claim = 0; ///< Its number among the claims of all groups.
    bool is_busy = false;
    bool is_stuck = false; ///< Its last request has failed.
    bool waits_for_tick = false;

    [[nodiscard]] bool has_work() const {
      return is_busy || running != 0 || !reports.empty() || !raw_reports.empty();
    }
  };
  using group_ptr = std::shared_ptr<calling_group>;

  struct running_attempt {
    group_ptr group;
    outside::destination_ptr to;
    outside::attempt facts;
  };

  void on_tick();
  /// Finds restored groups, also those that have no calls yet.
  void look_for_restorations();
  void add_group(const actor_board::gauge_ptr& gauge);
  /// Takes a turn after the messages that are in the mailbox.
  void arm();
  void take_turn();
  /// Nothing if this node doesn't lead the group, or doesn't know the catalog well enough.
  [[nodiscard]] std::optional<call_hold> hold_of(const std::string& group,
                                                 const group_gauge& raft) const;
  [[nodiscard]] int64_t log_time(const calling_group& group) const;
  /// `on_done` gets null after a failure.
  template <class Request>
  void ask_replica(const group_ptr& group, Request what,
                   const std::function<void(const shared_bytes*)>& on_done);

  void read_answers(const group_ptr& group);
  void add_claims(calling_group& group, messaging::call_step& step);
  void take_step(const group_ptr& group);
  void start_attempts(const group_ptr& group, const outside::destination_map& destinations,
                      messaging::claimed_calls claimed, int64_t proposed_ns);
  [[nodiscard]] int64_t claim_duration_ns(const outside::destination& to) const;
  void start_attempt(running_attempt next);
  void end_attempt(attempt_ended& ended);

  outside::destination_map destinations_;
  std::map<std::string, outside::destination_throttle> throttles_;
  std::map<std::string, group_ptr> groups_;
  std::map<uint64_t, running_attempt> attempts_; ///< By number.
  uint64_t last_attempt_ = 0;
  uint64_t last_claim_ = 0;
  int64_t next_warning_ns_ = INT64_MIN;
  int64_t next_survey_ns_ = INT64_MIN;
  bool is_armed_ = false;
};

} // namespace caucus::cluster
