#pragma once

#include "actors/cluster/directory_actor.hpp"
#include "actors/cluster/workplace.hpp"

namespace caucus::cluster {

/// This node's replica of the directory: sends it commands, and keeps the node's copy up with it.
class directory_link {
public:
  struct listener {
    std::function<void(const std::string& name)> on_group; ///< It has changed in the copy.
    std::function<void()> on_all;                          ///< Any group may have.
    std::function<void()> on_round; ///< After some of both, and after a change of the nodes.
  };

  directory_link(workplace& at, listener tells) : at_{at}, tells_{std::move(tells)} {}

  void open(persistence::recovered_group stored, bool is_new);
  void look();

  /// 0: this node has no replica.
  [[nodiscard]] uint64_t mark() const noexcept { return first_.mark; }
  [[nodiscard]] const survey_answer& first_members() const noexcept { return first_; }
  /// The copy has what this node knew before its start, or won't get it.
  [[nodiscard]] bool is_loaded() const noexcept { return is_loaded_; }
  /// The copy has been up to date since this node started: it is safe to create and delete by it.
  [[nodiscard]] bool is_fresh() const noexcept { return is_fresh_; }
  [[nodiscard]] bool leads() const {
    return is_fresh_ && gauge_->role == raft::role::leader && !gauge_->has_failed;
  }
  [[nodiscard]] bool has_leader() const { return gauge_ && is_alive(at_.node, gauge_->leader); }
  [[nodiscard]] bool has_member(uint64_t node) const;

  /// `done` hears the verdict's number, once the copy shows what the command did.
  void send(caf::message command, const callback<uint64_t>& done);
  void close();

private:
  void refresh();
  void read();
  void take(changes& told);

  workplace& at_;
  listener tells_;
  survey_answer first_;
  caf::strong_actor_ptr handle_;
  caf::strong_actor_ptr local_; ///< Answers queries without a leader.
  std::shared_ptr<const group_gauge> gauge_;
  uint64_t known_commit_ = 0; ///< At the start.
  uint64_t read_commit_ = 0;  ///< When the changes were asked for last.
  uint64_t idle_looks_ = 0;
  changes_query next_;
  directory_copy::group_map gathered_;                     ///< While all groups are read.
  uint64_t revision_ = 0;                                  ///< Of the copy.
  std::multimap<uint64_t, std::function<void()>> waiting_; ///< For the copy to have a revision.
  bool is_reading_ = false;
  bool is_refreshing_ = false;
  bool is_loaded_ = false;
  bool is_fresh_ = false;
};

} // namespace caucus::cluster
