#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/replicas/replica_storage.hpp"

namespace caucus::cluster {

/// Owns this node's replica of the catalog: sends it commands, keeps the node's copy up with it,
/// and tells the other actors of changes and ticks.
class catalog_replica final : public cluster_actor<catalog_replica_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "catalog_replica"; }
  void on_exit() override;

private:
  // catalog_replica.cpp: opening, and the end of a lost majority.
  void start(catalog_start& x);
  void create(const discovery_answer& first);
  void open(persistence::recovered_group stored, bool is_new);
  void close(wal_release::fate fate);
  void recover(node_set gone, callback<uint64_t> on_done);
  void on_stored(replica_stored& x);
  void on_tick();
  [[nodiscard]] replica_storage storage();

  // catalog_replica_reading.cpp: commands and the copy.
  void execute(const catalog_command& x, const callback<uint64_t>& on_done);
  void spread_commit();
  void read_first();
  void read_changes();
  void take(changes& found);
  void take_nodes(node_list all);
  void update_feature_gate(const node_list& all);
  void mark_loaded();
  void publish(const catalog_changed& x);

  catalog_status status_;
  persistence::group_descriptor descriptor_;
  std::set<group_id> nameless_;
  caf::actor handle_;
  caf::actor local_; ///< Answers queries without a leader.
  std::shared_ptr<const group_gauge> gauge_;
  uint64_t life_ = 0; ///< Counts how often the replica was closed, to ignore late answers.

  uint64_t known_commit_ = 0; ///< When the replica was opened.
  uint64_t read_commit_ = 0;  ///< When the changes were last asked for.
  uint64_t idle_ticks_ = 0;
  changes_query next_;
  catalog_copy::group_map gathered_; ///< While all groups are read.
  uint64_t revision_ = 0;            ///< Of the copy.
  /// Commands that wait for the copy to have a revision, and their verdicts' numbers.
  std::multimap<uint64_t, std::pair<callback<uint64_t>, uint64_t>> waiting_;
  uint64_t commits_to_spread_ = 0; ///< Since the read of `spread_commit` began; 0: there is none.
  bool is_reading_ = false;
  bool is_reading_first_ = false;

  std::optional<node_set> recovery_; ///< The nodes that are gone, until that is written.
  callback<uint64_t> on_recovered_;
};

} // namespace caucus::cluster
