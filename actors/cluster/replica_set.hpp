#pragma once

#include "actors/cluster/directory_link.hpp"

namespace caucus::cluster {

/// This node's replicas of placed groups: opens, closes, empties and deletes them as the directory
/// says. Those that are on disk are opened without it, too.
class replica_set {
public:
  replica_set(workplace& at, const directory_link& link) : at_{at}, link_{link} {}

  /// What the log had at the start.
  void remember(persistence::recovered_group stored);
  [[nodiscard]] bool is_nameless(group_id group) const { return nameless_.contains(group); }
  void offer(const std::string& kind, const handler_table& table);
  [[nodiscard]] std::set<std::string> kinds() const;

  void note(const std::string& name) { due_.insert(name); }
  void note_all();
  /// Does some of what is due, and comes back for the rest.
  void work();

private:
  struct replica {
    uint64_t generation = 0;
    uint64_t since = 0; ///< As in its `place`; 0: it has moved away.
    std::unique_ptr<persistence::recovered_group> stored{}; ///< While it is closed.
    bool is_open = false;
    bool is_busy = false; ///< Until it has ended and the log has answered.
  };

  void tend(const std::string& name);
  void create(const std::string& name, const group_record& group);
  void reopen(const std::string& name, replica& here, const group_record* group);
  [[nodiscard]] replica_host::opening opening_of(const std::string& name,
                                                 const group_record* group) const;
  void release(const std::string& name, wal_release::fate becomes);
  void on_released(persistence::recovered_group left, wal_release::fate became);
  void complain(const std::string& name, const std::string& why);

  workplace& at_;
  const directory_link& link_;
  std::map<std::string, handler_table> offered_;
  std::map<std::string, replica> replicas_;
  std::map<group_id, persistence::recovered_group> nameless_; ///< Damaged so badly.
  std::set<std::string> due_;
  bool will_work_ = false;
};

} // namespace caucus::cluster
