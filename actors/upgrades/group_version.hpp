#pragma once

#include "actors/upgrades/program_registry.hpp"

namespace caucus::upgrades {

/// How far one replica has followed the agreed version of its kind. Its machine writes it. Handles
/// read it to hold or convert requests, which only spares callers a refusal: what a group executes
/// is decided by its log alone. Thread-safe.
class group_version : public std::enable_shared_from_this<group_version> {
public:
  /// Use `program_registry::open`.
  group_version(std::shared_ptr<program_registry> registry, std::string group)
    : registry_{std::move(registry)}, group_{std::move(group)} {}

  [[nodiscard]] const std::string& key() const noexcept { return entry_->key; }
  [[nodiscard]] const std::string& group() const noexcept { return group_; }
  [[nodiscard]] const program_schema& program() const noexcept { return *entry_->own->schema; }

  /// The machine has executed a switch, or loaded a snapshot with this record. Refused if this
  /// program is too old for it.
  result<terms_ptr> switch_to(const version_record& record);
  /// The machine has found this layout in its log or snapshot; it may be empty. Refused if this
  /// program would misread the group's data.
  result<layout_ptr> accept_layout(std::string recorded);
  // The same two for a draft. They change nothing.
  [[nodiscard]] result<terms_ptr> terms_of(const version_record& record) const;
  [[nodiscard]] result<layout_ptr> check_layout(std::string recorded) const;
  /// A call would lose something before the switch. `wants_old_leader`: not with the old program.
  void note_waiting_call(bool wants_old_leader);
  void note_dropped_effect() noexcept { entry_->has_dropped = true; }
  void note_discarded_write() noexcept { entry_->has_discarded = true; }
  [[nodiscard]] bool has_discarded_write() const noexcept { return entry_->has_discarded; }

  /// The usual case: requests pass as they are. Takes no lock.
  [[nodiscard]] bool is_settled() const noexcept {
    return !entry_->is_deciding && !(entry_->is_limited && entry_->agreed_id != 0)
           && entry_->agreed_id == in_force_id_ && !awaits_first_record();
  }
  /// Without a record, refusals undo nothing. A program that relies on that undoing has to wait.
  [[nodiscard]] bool awaits_first_record() const noexcept {
    return in_force_id_ == 0 && entry_->table.undoes_refusals && registry_->how_.on_demand;
  }
  /// The replica hasn't executed the switch to the agreed version yet.
  [[nodiscard]] bool is_behind() const;
  /// Whether a switch is so near that commands should wait for it. If so, it is hastened.
  [[nodiscard]] bool holds_commands();
  /// The same for a query, which waits only if the group would refuse it now.
  [[nodiscard]] bool holds_query(uint32_t message);
  [[nodiscard]] terms_ptr agreed() const;
  /// What the replica executes now, or `agreed` before its first record. Requests have to fit
  /// this: the agreed version may change right after `holds_commands` has let them pass.
  [[nodiscard]] terms_ptr in_force() const;
  /// A node is known to run another program, so no switch is near.
  [[nodiscard]] bool has_older_node() const noexcept { return entry_->has_older_node; }

  // For the coordinator.
  /// Whether the group has to record this program's layout, or any layout for the first time.
  [[nodiscard]] bool lacks_layout() const noexcept;
  /// Empty unless this program is the agreed one, because a new program may still be withdrawn.
  [[nodiscard]] std::string layout_to_record() const;
  /// The log doesn't take an entry with the layout. Returns false if that was known.
  bool omit_layout() noexcept { return !omits_layout_.exchange(true); }
  void forget_wish_for_old_leader() noexcept { wants_old_leader_ = false; }
  /// Whether commands have waited since the last call.
  bool take_demand() noexcept { return is_demanded_.exchange(false); }
  /// Whether the last attempt to switch has failed, mostly for want of a leader.
  void set_stalled(bool is_stalled) noexcept { is_stalled_ = is_stalled; }
  [[nodiscard]] bool is_stalled() const noexcept { return is_stalled_; }
  /// The log doesn't take the switch, so commands mustn't wait for it.
  void give_up() noexcept { is_given_up_ = true; }
  [[nodiscard]] bool is_given_up() const noexcept { return is_given_up_; }

private:
  friend program_registry;

  const std::shared_ptr<program_registry> registry_;
  program_registry::entry* entry_ = nullptr;
  const std::string group_;
  terms_ptr in_force_; ///< Null: none. Guarded by the registry's lock.
  std::atomic<uint64_t> in_force_id_{0};
  std::atomic<bool> is_demanded_{false};
  std::atomic<bool> wants_old_leader_{false};
  std::atomic<bool> is_stalled_{false};
  std::atomic<bool> is_given_up_{false};
  std::atomic<bool> has_layout_{false};
  std::atomic<bool> is_layout_current_{false};
  std::atomic<bool> omits_layout_{false};
};

} // namespace caucus::upgrades
