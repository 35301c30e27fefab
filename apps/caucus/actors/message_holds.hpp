#pragma once

#include "apps/caucus/cluster/cluster_line.hpp"

#include <map>

namespace caucus_tool {

/// Makes the backup of a cluster a consistent cut (ADR 0039). Before the first group is copied, all
/// groups stop executing messages from others and forgetting their own. Each goes on once its copy
/// is made. Holds expire by themselves, in case this program is killed. All throw `failure`.
class message_holds {
public:
  message_holds(const cluster_line& x, cluster_client& nodes);
  /// Releases the groups that are still held.
  ~message_holds();
  message_holds(const message_holds&) = delete;
  message_holds& operator=(const message_holds&) = delete;

  /// Holds all open groups, unless the cluster exchanges no messages. Lists the groups until no new
  /// one has appeared. @returns the last list.
  json hold_all();
  /// To be called every few seconds at least.
  void renew_if_due();
  /// The group's copy is made: checks that its hold has lasted, and ends it.
  void release(const json& group);
  /// A closed group has no hold, so it must have stayed closed while such groups were copied.
  void check_closed(const json& listed);
  /// If nothing was held: checks that there still are no messages.
  void check_unneeded();

private:
  using clock = std::chrono::steady_clock;

  [[nodiscard]] json list_groups();
  [[nodiscard]] bool are_messages_used();
  /// False if the group is gone. Throws if its hold is.
  bool change(const std::string& encoded, const std::string& name, const char* verb);
  void end(const std::string& encoded);

  cluster_client& nodes_;
  std::chrono::milliseconds timeout_;
  uint64_t id_;
  bool is_needed_ = false;
  std::chrono::milliseconds duration_{0};
  clock::time_point renewed_at_;
  std::map<std::string, std::string> held_; ///< Names of groups, by their encoded names.
};

} // namespace caucus_tool
