#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/replicas/replica_storage.hpp"

namespace caucus::cluster {

/// Owns this node's replicas of placed groups. It carries out what `next_action` decides, and tells
/// the catalog what `next_report` finds. Replicas that are on disk are opened without the catalog.
class replica_manager final : public cluster_actor<replica_manager_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "replica_manager"; }

private:
  struct replica : local_replica {
    std::unique_ptr<persistence::recovered_group> stored{}; ///< While it is closed.
    std::shared_ptr<const group_gauge> gauge{};             ///< Of its last opening.
    std::map<std::string, uint64_t> settings{};             ///< With which it runs.
    bool began_as_founder = false; ///< Its log is empty, and its descriptor names the voters.
    bool is_busy = false;          ///< Until `replica_stored` has come.
  };

  /// Spaces the attempts to open a replica that has stopped for a fault of this node's disk.
  struct retry {
    int64_t pause_ns = 0;
    int64_t due_ns = 0; ///< 0: the fault hasn't come back since the last attempt.
    int64_t attempted_ns = 0;
  };

  // replica_manager.cpp: what is due.
  void remember(persistence::recovered_group stored);
  void mark_all_due();
  void work();
  void reconcile(const std::string& group_name, const node_facts& facts);
  void observe(replica& here, const std::string& group_name, const group_record* group,
               const node_facts& facts);
  /// Whether to try again now. Watches the group if an attempt is to come.
  [[nodiscard]] bool take_retry(const std::string& group_name);
  void report(const std::string& group_name, const replica* here, const group_record& group,
              const node_facts& facts);
  void send_reports();

  // replica_manager_actions.cpp
  void act(replica_action action, const std::string& group_name, const group_record* group);
  void create(const std::string& group_name, const group_record& group, bool is_founder);
  void import(const std::string& group_name, const group_record* group);
  void open(const std::string& group_name, const group_record* group);
  void apply_settings(replica& here, const std::string& group_name, const group_record& group);
  void release(const std::string& group_name, wal_release::fate fate);
  void on_stored(replica_stored& x);
  [[nodiscard]] replica_host::opening opening_of(const std::string& group_name,
                                                 const group_record* group) const;
  void complain(const std::string& group_name, uint64_t generation, const error& why);
  [[nodiscard]] replica_storage storage();

  std::map<std::string, handler_table> offered_;
  std::map<std::string, replica> replicas_;
  std::map<group_id, persistence::recovered_group> nameless_; ///< Damaged so badly.
  std::set<group_id> deleted_;                                ///< The log never takes them again.
  std::map<std::string, replica_import> imports_;
  std::map<std::string, retry> retries_;
  std::set<std::string> granted_retries_; ///< See `replica_failed::is_cause_removed`.

  std::set<std::string> due_;
  /// Groups that are due at each tick, because their replicas change without a message.
  std::set<std::string> watched_;
  bool will_work_ = false;

  std::map<std::string, replica_report> reports_; ///< Not sent yet.
  std::set<std::string> reporting_;               ///< Sent, and not answered yet.
  size_t commands_under_way_ = 0;
  std::set<std::string> dropped_as_voter_; ///< Until the catalog knows it.
};

} // namespace caucus::cluster
