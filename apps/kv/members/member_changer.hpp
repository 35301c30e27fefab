#pragma once

#include "apps/kv/members/member_rules.hpp"
#include "apps/kv/store_actor.hpp"

#include <caucus/node.hpp>

namespace kv {

/// The outcome of a change of the members.
struct member_answer {
  std::optional<api_error> error{};
  member_list members{}; ///< As of after the change.
  uint64_t added = 0;
};

/// Carries out one change of the members, or of the leader. All functions block for up to seven
/// seconds.
///
/// Each change is checked against one configuration of the group, and takes effect only if that is
/// still in force. Otherwise it begins again. See docs/adr/0049 for the order of the steps.
class member_changer {
public:
  struct dependencies {
    const caucus::node& node;
    caucus::node_options options;
    store_actor store;
    caucus::group_actor group;
    member_defaults defaults;
    size_t learners_max = 1;
  };

  explicit member_changer(const dependencies& deps) : deps_{deps} {}

  member_answer add(url_list urls, bool as_learner);
  member_answer promote(uint64_t id);
  member_answer remove(uint64_t id);
  member_answer update(uint64_t id, const url_list& urls);
  member_answer move_leader(uint64_t target);

private:
  using clock = std::chrono::steady_clock;
  /// Nothing means that the attempt should be repeated.
  using attempt_result = std::optional<member_answer>;

  /// Reads the current state and calls `attempt`, until that has an answer or the time is over.
  member_answer repeat(const std::function<attempt_result()>& attempt);
  attempt_result try_add(const url_list& urls, bool as_learner);
  attempt_result try_promote(uint64_t id);
  attempt_result try_remove(uint64_t id);
  attempt_result try_update(uint64_t id, const url_list& urls);
  attempt_result await_vote(uint64_t id);

  /// These return false if they fail.
  bool read_state();
  /// Whether a member that requires TLS could talk to all others.
  [[nodiscard]] bool do_others_accept_tls(uint64_t id) const;
  /// Whether the peer ports admit only certificates for the hosts of known members.
  [[nodiscard]] bool are_members_known_by_host() const;
  bool read_local_members();
  bool read_leaders_members();
  bool write_record(const member_record& record);

  caucus::outcome change(caucus::member_change wanted);
  attempt_result failure_of(const caucus::outcome& outcome);
  /// Forgets the records of removed members, and of additions that never took effect.
  void forget_strangers();
  /// Waits a moment. Returns false at once if `until` has passed.
  static bool pause(clock::time_point until);

  [[nodiscard]] member_list members() const { return list_members(group_, about_, deps_.defaults); }
  [[nodiscard]] std::chrono::milliseconds time_left() const;

  const dependencies& deps_;
  const clock::time_point deadline_ = clock::now() + std::chrono::seconds{7};
  store_about about_;
  caucus::group_members group_;
};

} // namespace kv
