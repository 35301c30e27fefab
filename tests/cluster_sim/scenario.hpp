#pragma once

#include "tests/cluster_sim/clients.hpp"

namespace caucus::cluster_sim {

/// How often things have happened. A simulation in which one of them never does proves less.
using tally = std::map<std::string, uint64_t>;

/// One seed's run: rounds of accidents under load (scenario_accidents.cpp). After each round the
/// faults end, and an operator does what the manual says (scenario_repair.cpp).
class scenario {
public:
  scenario(uint64_t seed, tally& counts);

  /// Throws `violation`.
  void run();
  /// What the nodes have logged, and then the state of their catalogs.
  const std::string& final_log() {
    cluster_.tell_catalogs();
    return cluster_.log();
  }

private:
  /// What the operator knows of a placed group.
  struct group_notes {
    bool is_deletion_requested = false;
    node_set holders{};       ///< Ids that were in its record during this round.
    size_t fewest_voters = 0; ///< In this round.
    node_set voteless{};      ///< Holders that a move has added, and that don't vote yet.
    std::optional<clients::backup> backup{};
  };
  /// A copy of a disk. Peers can tell that it is old once the node has started again.
  struct disk_copy {
    testing::disk_image image;
    bool is_outdated = false;
  };

  // scenario_accidents.cpp
  void run_accidents(std::chrono::milliseconds time);
  void cause_accident();
  void steer();
  void lose_disks();
  void restart(uint64_t key);
  bool is_removed(uint64_t key);
  void partition();
  void put_back_old_copy();
  void begin_group();
  void delete_group(const std::string& name);
  void change_nodes();
  void note_holders();
  void check_log() const;
  [[nodiscard]] bool may_lose_disk(uint64_t key) const;

  // scenario_repair.cpp
  /// False if nothing is left of the catalog, which ends the run.
  bool repair();
  bool start_all();
  bool repair_catalog();
  void finish_node_change();
  void repair_group(const std::string& name);
  void revive_group(const std::string& name);
  bool restore_group(const std::string& name);
  void retire_forgotten_nodes();
  void check_own_group();
  void await_all_replicas();
  result<std::string> write_patiently(const std::string& name);
  [[nodiscard]] bool may_be_lost(const group_notes& notes) const;
  [[nodiscard]] uint64_t witness() const;

  // scenario_upgrades.cpp
  /// Restarts a machine with the new program, or with the old one.
  void deploy();
  /// The machines that it stops are started by the next repair.
  void upgrade_all();
  bool has_switched();
  void finish_upgrade();
  void await_balance();
  void check_zones();

  template <class Range>
  auto any_of(const Range& all) {
    return *std::next(all.begin(), static_cast<ptrdiff_t>(random_.below(all.size())));
  }

  rng random_;
  tally& counts_;
  rng deploys_; ///< Also decides on zones and pauses.
  const bool uses_init_;
  const bool has_upgrades_;
  history_checker checker_;
  std::map<std::string, group_notes> groups_;
  group_notes own_;     ///< Of the group that the programs open themselves.
  group_notes catalog_; ///< Its holders are its voters.
  machines cluster_;
  clients clients_{cluster_, checker_};

  node_set off_;   ///< Keys of machines that will start again.
  node_set wiped_; ///< Ids whose data was lost in this round.
  node_set full_;  ///< Keys.
  std::map<uint64_t, disk_copy> copies_;
  std::vector<std::string> just_deleted_;
  bool is_last_round_ = false;
  bool is_partitioned_ = false;
  bool is_own_group_lost_ = false;
  bool was_catalog_recovered_ = false;
  uint64_t next_key_;
  uint64_t next_group_ = 0;
  uint64_t deletions_under_way_ = 0;
  uint64_t going_ = 0; ///< The key of the machine that drains, leaves or is removed.
  cluster::node_request how_going_{};
};

} // namespace caucus::cluster_sim
