#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"
#include "apps/caucus/cluster/hold_duration.hpp"
#include "apps/caucus/cluster/renewal_schedule.hpp"

#include <map>
#include <set>

namespace caucus_tool {

/// Makes a cluster's backup a consistent cut of the messages between actors (ADR 0039). Before the
/// first group is copied, a hold is placed on every group. A held group neither executes messages
/// from other groups nor discards the messages that it has sent. Each group is released once it has
/// been copied. Holds expire unless they are renewed, in case this process is killed. The public
/// functions throw `failure` if consistency can't be guaranteed.
class message_holds {
public:
  /// `left_out`: the names of groups that won't be copied, and so need no hold.
  message_holds(const cluster_options& options, cluster_client& client,
                std::set<std::string> left_out);
  /// Releases the groups that are still held.
  ~message_holds();
  message_holds(const message_holds&) = delete;
  message_holds& operator=(const message_holds&) = delete;

  /// Holds all open groups, unless the cluster exchanges no messages. Lists the groups repeatedly
  /// until no new group appears, and returns the last list.
  json hold_all();
  /// Renews the holds if necessary. Must be called at least every few seconds.
  void renew_if_due();
  /// Checks that the group's hold lasted while the group was copied, and releases the hold.
  void release(const json& group);
  /// Checks that the closed groups in `listed` are still closed. They have no holds, so their
  /// copies are consistent only if they stayed closed.
  void check_closed(const json& listed);
  /// If no holds were needed at the start, checks that the cluster still exchanges no messages.
  void check_still_unneeded();

private:
  using clock = std::chrono::steady_clock;

  [[nodiscard]] bool needs_hold(const json& group) const;
  [[nodiscard]] bool are_messages_used(const node_response& cluster);
  /// Places or renews a hold, according to `verb`. Returns false if the group is no longer open.
  /// Throws if the hold has expired or can't be placed.
  bool request_hold(const std::string& encoded, const std::string& name, const char* verb);
  void release_hold(const std::string& encoded);

  cluster_client& client_;
  std::set<std::string> left_out_;
  std::chrono::milliseconds timeout_;
  uint64_t id_;
  bool is_needed_ = false;
  hold_duration duration_{0}; ///< `hold_all` sets the number of groups.
  renewal_schedule<clock> renewals_{std::chrono::milliseconds{0}}; ///< `hold_all` sets the pause.
  /// Maps the percent-encoded name of each held group to its plain name.
  std::map<std::string, std::string> held_;
};

} // namespace caucus_tool
