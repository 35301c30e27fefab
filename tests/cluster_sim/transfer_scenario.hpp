#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/modules/mail/commands.hpp"
#include "tests/cluster_sim/purse.hpp"
#include "tests/cluster_sim/scenario.hpp"

namespace caucus::cluster_sim {

/// One seed's run: named actors on five nodes transfer money, while nodes are killed, wiped, cut
/// off, drained and added, and backups are made. No shard loses a majority of its disks. Each node
/// has another memory budget.
class transfer_scenario {
public:
  struct size {
    uint64_t accounts = 200;
    uint64_t seconds = 30;
  };

  transfer_scenario(uint64_t seed, size how, tally& counts);

  /// Throws `violation`.
  void run();
  const std::string& final_log() const { return cluster_.log(); }

private:
  /// A backup as the tool makes it, one step at a time, so that accidents happen in between.
  struct backup_run {
    uint64_t id = 0;
    uint32_t held = 0;
    std::vector<std::string> files{};
  };

  void open_accounts();
  /// Time passes while transfers are made.
  void pass(std::chrono::milliseconds time);
  void cause_accident();
  void change_nodes();
  void start_stopped_nodes();
  /// Whether all shards and the catalog have all their replicas, up to date.
  bool is_whole();
  void check_end();
  void check_digests();

  // transfer_backups.cpp
  void advance_backup();
  bool change_hold(uint32_t shard, messaging::hold_action action);
  std::optional<std::string> copy_shard(uint32_t shard);
  /// The replica that leads; null if there is none.
  group_actor leader_of(uint32_t shard);
  template <class Request>
  outcome ask(const group_actor& replica, Request what);

  purse_actor purse_on(uint64_t key, uint64_t number);
  uint64_t any_running();
  [[nodiscard]] std::string shard(uint32_t number) const;

  static constexpr int64_t opening_cents = 1000;

  rng random_;
  const size size_;
  const uint32_t shards_;
  tally& counts_;
  uint64_t waiting_ = 0; ///< Requests without an answer.
  machines cluster_;
  node_set off_;
  uint64_t drained_ = 0; ///< A key.
  uint64_t next_key_ = 6;
  bool is_partitioned_ = false;
  std::optional<backup_run> backup_;
};

} // namespace caucus::cluster_sim
