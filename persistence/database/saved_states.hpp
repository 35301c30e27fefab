#pragma once

#include "persistence/database/saved_state.hpp"
#include "persistence/disk/file.hpp"

#include <atomic>
#include <mutex>

namespace caucus::persistence {

/// One replica's right to its group's state in the database. A machine may still be at work after
/// its replica was closed, so the next replica takes the right away.
class state_slot {
public:
  state_slot(const std::shared_ptr<database>& in, group_id group) : database_{in}, group_{group} {}

  /// Writes the changes to the state's table, and makes that the group's state: all or nothing.
  result<void> save(const saved_state& state, std::span<const table_record> changes);
  void forget();
  /// `wake` is called on another thread when the database has failed.
  void set_waker(std::function<void()> wake);
  void wake();
  /// Waits for a save that is under way. Any thread.
  void revoke();
  /// Another replica may have written to the table since.
  [[nodiscard]] bool is_revoked() const noexcept { return is_revoked_; }

  /// The database had a state of the group when the replica was opened, perhaps a damaged one.
  bool was_used = false;
  /// What the replica begins with, until its machine takes it.
  std::optional<saved_state> beginning;

private:
  const std::weak_ptr<database> database_;
  const group_id group_;
  std::mutex mutex_;
  std::function<void()> wake_;
  std::atomic<bool> is_revoked_{false};
};

/// The states of a node's shards in its database, at most one of each. Thread-safe.
class saved_states {
public:
  explicit saved_states(std::shared_ptr<database> in);
  /// For tools: writes nothing. The directory must outlive the result and all that it gives.
  static std::unique_ptr<saved_states> open_to_read(directory& dir);

  [[nodiscard]] result<std::optional<saved_state>> find(group_id group) const;
  /// The last entry of each state whose head isn't damaged.
  [[nodiscard]] result<std::map<group_id, index_t>> ends() const;

  /// Revokes the group's earlier slot.
  [[nodiscard]] std::shared_ptr<state_slot> claim(group_id group);
  void forget(group_id group) { claim(group)->forget(); }

  const std::shared_ptr<database> tables; ///< Their names are the groups' ids.

private:
  struct slot_list {
    std::mutex mutex;
    std::map<group_id, std::weak_ptr<state_slot>> all;
  };

  const std::shared_ptr<slot_list> slots_ = std::make_shared<slot_list>();
};

} // namespace caucus::persistence
