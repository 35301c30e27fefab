#pragma once

#include "tests/cluster_sim/scenario.hpp"
#include "tests/cluster_sim/stamp_clients.hpp"

namespace caucus::cluster_sim {

/// One seed's run with an operator who believes every word: stops each node that gets a yes, and
/// wipes the next disk as soon as the last node is ready. Meanwhile clocks are wrong, snapshots are
/// damaged and disks are full. Nothing may be lost, and the verdicts must be true in both
/// directions.
class operator_scenario {
public:
  operator_scenario(uint64_t seed, tally& counts);
  ~operator_scenario();
  operator_scenario(const operator_scenario&) = delete;
  operator_scenario& operator=(const operator_scenario&) = delete;

  /// Throws `violation`.
  void run();
  [[nodiscard]] const std::string& final_log() const { return cluster_.log(); }

private:
  using group_set = stamp_clients::group_set;

  // operator_scenario.cpp: accidents, and what the operator does.
  void cause_accident();
  void set_wrong_clock(uint64_t key);
  void damage_snapshots(const std::vector<uint64_t>& keys);
  void spoil_disk(uint64_t key);
  void restart_all();
  void lose_all_snapshots();
  void stop_who_may();
  void replace_disks_when_ready();
  void start(uint64_t key);
  void end_faults();
  /// So many different running machines, at most.
  std::vector<uint64_t> choose(size_t count);

  // operator_checks.cpp
  /// A group that takes no commands must be reported, and one that is called well must take them.
  void check_verdicts(uint64_t key);
  /// The groups took commands before nodes stopped with a yes, so they must go on.
  void check_still_serving(const group_set& groups);
  /// No alarm may stay.
  void await_all_well();
  [[nodiscard]] std::string find_alarm();
  [[nodiscard]] std::optional<health_verdict> verdict_on(uint64_t key, const std::string& group);
  [[nodiscard]] uint64_t read_metric(uint64_t key, const std::string& name);

  rng random_;
  tally& counts_;
  machines cluster_;
  stamp_clients clients_{cluster_};
  node_set off_;
  node_set spoiled_;         ///< Machines whose disks fail in some way.
  uint64_t wrong_clock_ = 0; ///< The one machine that may have one.
};

} // namespace caucus::cluster_sim
