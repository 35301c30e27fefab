#pragma once

#include "actors/cluster/directory_link.hpp"
#include "actors/cluster/next_step.hpp"
#include "actors/cluster/placement.hpp"

namespace caucus::cluster {

/// Brings one group to the nodes that it should be on: asks its leader for the members, does one
/// step, and asks again. Each step names the configuration that it is meant for, so another keeper
/// can take over at any time. Ends with whoever owns it.
class group_mover : public std::enable_shared_from_this<group_mover> {
public:
  group_mover(workplace& at, directory_link& link, std::string name)
    : at_{at}, link_{link}, name_{std::move(name)}, progress_ns_{at.now_ns()} {}

  /// Goes on, unless it waits for an answer.
  void look();
  /// Done, or of no use for now.
  [[nodiscard]] bool is_over() const noexcept { return is_over_; }
  /// Why it has given up; empty: it hasn't.
  [[nodiscard]] const std::string& obstacle() const noexcept { return obstacle_; }

private:
  /// `then` hears the answer if this mover and the group's record are still the same.
  template <class Answer, class Then>
  void ask(uint64_t node, call_request what, Then then);
  void tell(group_command x);
  void on_members(const result<committed_members>& told);
  /// Whether the directory has the right plan. Else it is being told, or there is none.
  bool has_plan(const node_set& voters);
  void take_step(const group_members& now);
  /// Tries again at the next look, unless that has been of no use for too long.
  void wait(const std::string& why, int64_t timeouts = 4);
  /// A leader that was deposed may tell members that are out of date.
  void confirm();
  void give_up(const std::string& why);

  workplace& at_;
  directory_link& link_;
  const std::string name_;
  directory_copy::group_ptr group_;
  std::map<uint64_t, bool> has_opened_; ///< Candidates for a group that programs open themselves.
  uint64_t leader_ = 0;
  /// A revision of the record, and a term whose leader has committed something since.
  std::pair<uint64_t, uint64_t> confirmed_;
  size_t guesses_ = 0;
  int64_t progress_ns_;
  std::string obstacle_;
  bool has_transferred_ = false;
  bool is_asking_ = false;
  bool is_over_ = false;
};

} // namespace caucus::cluster
