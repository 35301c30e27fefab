#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/upgrades/group_version.hpp"

namespace caucus::cluster {

/// Asks the other nodes for their programs, decides with `decide_upgrade` when a kind switches to a
/// new version, and proposes the switch to the groups on this node. Any node may decide, and all
/// adopt the latest decision that they hear of.
class upgrade_coordinator final : public cluster_actor<upgrade_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "upgrade_coordinator"; }
  void on_exit() override;

private:
  using key_status = upgrades::program_registry::status;
  using schema_ptr = upgrades::program_registry::schema_ptr;

  struct peer_view {
    struct report {
      schema_ptr program;
      uint64_t agreed_id = 0;
    };

    upgrades::program_query cursor;
    std::map<std::string, report> reports;
    std::map<std::string, uint64_t> unswitched;
    bool defers = false;
    bool has_answered = false; ///< In the last round.
  };
  /// What has been logged about a key that is undecided.
  struct key_notes {
    int64_t since_ns = 0;
    std::set<std::string> logged;
  };
  /// They are answered at the end of a round that has begun after them.
  struct operator_requests {
    std::vector<callback<kind_reports>> reports;
    std::vector<std::pair<std::string, callback<uint64_t>>> upgrades;
  };
  struct lagging_group {
    std::weak_ptr<upgrades::group_version> version;
    bool is_busy = false;
  };

  // upgrade_coordinator.cpp: rounds and decisions.
  void on_tick();
  /// A decision rests on the answers of one round, because a node may restart at any time.
  void begin_round();
  void ask_peer(uint64_t id);
  void on_page(uint64_t id, upgrades::program_page page);
  void end_round();
  /// How long after a start commands wait for nodes that haven't answered.
  [[nodiscard]] int64_t deciding_time_ns(const key_status& x) const;
  void decide(key_status x);
  [[nodiscard]] upgrades::upgrade_verdict judge(const key_status& x, bool is_requested) const;
  /// A first version doesn't wait for a minority that this node has never met.
  void omit_missing_founders(node_set& nodes) const;
  /// Whether any node of the cluster has the option `defer-upgrades`, or had it when it last ran.
  [[nodiscard]] bool is_deferred() const;
  [[nodiscard]] bool has_answered(uint64_t id) const;
  /// Why this node can't decide for the key now; empty if it can.
  [[nodiscard]] std::string why_node_cannot_decide(const key_status& x) const;
  [[nodiscard]] node_set nodes_of(const std::string& key) const;
  [[nodiscard]] std::vector<upgrades::node_program> programs_on(const node_set& nodes,
                                                                const key_status& x) const;
  void refuse_if_outdated(const key_status& x);
  void save(bool is_urgent);

  // upgrade_coordinator_groups.cpp
  void collect_lagging();
  void switch_led_groups();
  void switch_group(const std::string& group);
  /// Until the switch, a node with the old program can execute calls that would wait here.
  void hand_over_to_old_nodes();
  /// Why a replica of the key on this node may be unable to run the node's new program; or empty.
  /// `awaits_leaders`: a replica that can't finish its replay without a leader counts, too.
  [[nodiscard]] std::string why_unproven(const key_status& x, bool awaits_leaders);
  /// A replica loads its snapshot only when it has something to do.
  void wake_machine(const std::string& group);

  // upgrade_coordinator_reports.cpp
  [[nodiscard]] result<uint64_t> finish(const std::string& key);
  [[nodiscard]] kind_reports report_all() const;
  [[nodiscard]] kind_report report(const key_status& x) const;
  [[nodiscard]] static std::vector<std::string> warnings_of(const key_status& x);

  std::map<uint64_t, peer_view> peers_;
  std::vector<schema_ptr> schemas_; ///< Those of peers, each once.
  std::map<std::string, key_notes> notes_;
  size_t answers_missing_ = 0;
  int64_t round_began_ns_ = INT64_MIN / 2;
  bool has_waiting_commands_ = true; ///< The last round has left commands waiting.
  operator_requests requests_;
  operator_requests next_requests_;

  std::map<std::string, lagging_group> lagging_;
  std::map<std::string, uint64_t> unswitched_; ///< Their numbers, by key.
  size_t switches_under_way_ = 0;
  uint64_t saved_changes_ = 0;
  uint64_t saved_switches_ = 0;
  int64_t next_save_ns_ = 0;
};

} // namespace caucus::cluster
