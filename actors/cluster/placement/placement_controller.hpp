#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/rules/next_step.hpp"

namespace caucus::cluster {

/// On the node that leads the catalog, compares what is wanted with what is: moves replicas at a
/// limited rate, removes nodes that are empty or dead, and chooses the catalog's own members. It
/// keeps nothing that the next leader would need. On a node that is drained, it transfers the
/// node's leaderships.
class placement_controller final : public cluster_actor<controller_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "placement_controller"; }

private:
  /// One group on its way to other nodes. The controller asks its leader for the members, does one
  /// step, and asks again. Each step names the configuration that it is meant for.
  struct group_move {
    std::string name;
    std::shared_ptr<route> to_leader{};
    catalog_copy::group_ptr group{};
    std::map<uint64_t, bool> has_opened{}; ///< Candidates for a program's own group.
    /// A revision of the record, and a term whose leader has committed something since.
    std::pair<uint64_t, uint64_t> confirmed{};
    int64_t progress_ns = 0;
    std::string obstacle{}; ///< Why the move was given up.
    bool has_transferred = false;
    bool is_asking = false;
    bool is_over = false; ///< Done, or of no use for now.
  };
  using move_ptr = std::shared_ptr<group_move>;

  /// What is forgotten when this node stops leading the catalog.
  struct leadership {
    std::map<uint64_t, int64_t> silent_since_ns;
    std::map<uint64_t, std::tuple<node_state, bool, std::set<std::string>>> seen_nodes;
    std::set<std::string> needy;
    std::string cursor;     ///< Among `needy`: all get their turn before one gets another.
    int64_t resume_ns = 0;  ///< When the next round begins.
    uint64_t allowance = 0; ///< Thousandths of a move.
    std::map<std::string, move_ptr> moves;
    std::pair<std::string, std::string> obstacle; ///< A group, and why it doesn't move.
  };

  // placement_controller.cpp
  void on_tick();
  void on_change(const catalog_changed& x);
  void find_needy(const node_list& all);
  void begin_move(const std::string& group_name);
  void schedule_moves();
  void retire_nodes(const node_list& all);
  void tell_catalog(node_command x);
  void inspect_catalog();
  void change_catalog(const group_members& now);
  void choose_transfers();
  void transfer_leadership_of(const std::string& group_name);
  /// Spreads the work for many groups over a tick, so that commands don't wait behind all of it.
  void wake_up_for(const std::string& group_name);
  [[nodiscard]] int64_t silence_ns(uint64_t node);

  // placement_controller_moves.cpp
  void advance(const move_ptr& x);
  void on_members(const move_ptr& x, const result<committed_members>& answer);
  /// Whether the catalog has the right plan. Otherwise it is being told, or there is none.
  bool has_plan(const move_ptr& x, const node_set& voters);
  void take_step(const move_ptr& x, const group_members& now);
  void on_step(const move_ptr& x, const result<outcome>& answer);
  void record(const move_ptr& x, group_command what);
  /// `on_done` is skipped if the move has ended or the group's record has changed meanwhile.
  template <class Answer>
  callback<call_answer> unless_outdated(const move_ptr& x, callback<Answer> on_done);
  /// Tries again at the next tick, unless that has been of no use for too long.
  void wait(group_move& x, const std::string& why, int64_t timeouts = 4);

  std::optional<leadership> leading_;
  bool is_telling_ = false;
  bool is_changing_catalog_ = false;
  std::set<std::string> transfers_; ///< Groups whose leadership is about to be transferred.
  std::string transfer_cursor_;
};

} // namespace caucus::cluster
