#pragma once

#include "actors/cluster/group_mover.hpp"

namespace caucus::cluster {

/// Exists on the node that leads the directory. Compares what is wanted with what is: moves
/// replicas at a limited rate, removes nodes that are empty or dead, and chooses the directory's
/// own members.
class keeper : public std::enable_shared_from_this<keeper> {
public:
  keeper(workplace& at, directory_link& link) : at_{at}, link_{link} {}

  /// Once a tick.
  void look();
  /// The group's record has changed.
  void note(const std::string& name);
  /// Whenever the nodes may have changed.
  void tend_directory();

private:
  void find_needy(const roster& all);
  void move_groups();
  void tend_nodes(const roster& all);
  void change_directory(const group_members& now);
  void tell(node_command x);
  /// 0: it is connected.
  [[nodiscard]] int64_t silence_ns(uint64_t node) const;

  workplace& at_;
  directory_link& link_;
  std::map<uint64_t, int64_t> heard_ns_; ///< Since when nodes are away, as far as this has seen.
  std::map<uint64_t, std::pair<node_state, std::set<std::string>>> seen_nodes_;
  std::set<std::string> needy_;
  std::string cursor_;     ///< Among those; all get their turn before one gets another.
  int64_t resume_ns_ = 0;  ///< The next round.
  uint64_t allowance_ = 0; ///< Thousandths of a move.
  std::map<std::string, std::shared_ptr<group_mover>> movers_;
  std::pair<std::string, std::string> obstacle_; ///< A group, and why it doesn't move.
  bool is_telling_ = false;
  bool is_tending_ = false;
};

} // namespace caucus::cluster
