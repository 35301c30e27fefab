#pragma once

#include "tests/cluster_sim/accident_scenario.hpp"
#include "tests/cluster_sim/run_book.hpp"

namespace caucus::cluster_sim {

/// Diaries with random and slow handlers serve while their leaders are deposed in the middle of
/// their work. All answers must be linearizable, and whatever a run has started must be handled
/// once if that run counts, and otherwise never.
class outcome_scenario : public accident_scenario {
public:
  outcome_scenario(uint64_t seed, tally& counts)
    : outcome_scenario{seed, counts, std::make_shared<run_book>()} {}

  void run();

private:
  struct client_call {
    history_checker::command sent;
    node_id through;
    bool is_query = false;
    future_response<std::string> answer;
    bool is_judged = false;
    std::optional<size_t> seen_bytes{}; ///< Of the words that its answer has shown.
  };

  outcome_scenario(uint64_t seed, tally& counts, std::shared_ptr<run_book> book);

  // outcome_scenario.cpp
  void await_shards();
  /// The node that leads in the highest term, by its own account. 0 if none does.
  uint64_t leader_of(const std::string& shard);
  void send(node through, const std::string& name, bool is_query);
  void send_some_calls();
  void cause_trouble();
  void interrupt_leader(const std::string& shard, uint64_t leader);
  void isolate(uint64_t key);

  // outcome_scenario_checks.cpp
  /// Gives the checker the answers that have come. Returns whether all have.
  bool judge_answers();
  void judge(client_call& x);
  run_book::histories read_diaries();
  /// Whether no replica has a message, a timer or a call left.
  bool is_idle();
  run_book::histories await_all_tasks();
  void check_order_of_calls() const;
  void check_replicas();
  void check_log() const;

  const std::shared_ptr<run_book> book_; ///< The nodes outlive this object's members.
  std::vector<std::string> shards_;
  history_checker checker_;
  std::vector<client_call> calls_;
};

} // namespace caucus::cluster_sim
