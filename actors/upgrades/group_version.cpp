#include "actors/upgrades/group_version.hpp"

#include "actors/messaging/formats.hpp"

namespace caucus::upgrades {

result<terms_ptr> group_version::switch_to(const version_record& record) {
  const auto& on_demand = registry_->how_.on_demand;
  std::unique_lock guard{registry_->mutex_};
  if (auto refusal = program_registry::describe_refusal(key(), *entry_->own, record);
      !refusal.empty()) {
    // Not adopted: one group from another cluster's backup must not stop all others of its kind.
    entry_->unreadable_version = record.program.version;
    return error{errc::version_mismatch, std::move(refusal)};
  }
  const auto switches = registry_->switches();
  if (record.serial != 0)
    registry_->adopt(*entry_, record);
  auto terms =
    entry_->agreed->record == record
      ? entry_->agreed
      : std::make_shared<const version_terms>(version_terms::of(record, program(), entry_->table));
  in_force_ = terms;
  in_force_id_ = terms->id;
  if (on_demand && terms != entry_->agreed)
    registry_->changed_groups_.push_back(weak_from_this());
  guard.unlock();
  if (on_demand && registry_->switches() != switches) // The coordinator makes that durable.
    on_demand({});
  return terms;
}

result<layout_ptr> group_version::accept_layout(std::string recorded) {
  const auto& own = *entry_->own;
  if (!recorded.empty())
    if (const auto checked = registry_->check_layout(key(), own, recorded); !checked)
      return checked.reason();
  const bool is_own = recorded == *own.encoded_layout;
  // A change that an operator has accepted is recorded only at a switch. Before, it would stop the
  // nodes that still run the old program.
  is_layout_current_ =
    is_own
    || (!recorded.empty() && !registry_->how_.accepted_changes.empty()
        && !why_misread(messaging::decode<program_layout>(recorded), own.layout, {}).empty());
  has_layout_ = true;
  if (!is_own)
    return std::make_shared<const std::string>(std::move(recorded));
  registry_->adopt_layout(key(), own.encoded_layout);
  return own.encoded_layout;
}

result<terms_ptr> group_version::terms_of(const version_record& record) const {
  if (auto refusal = program_registry::describe_refusal(key(), *entry_->own, record);
      !refusal.empty())
    return error{errc::version_mismatch, std::move(refusal)};
  const auto known = agreed();
  return known->record == record ? known
                                 : std::make_shared<const version_terms>(
                                   version_terms::of(record, program(), entry_->table));
}

result<layout_ptr> group_version::check_layout(std::string recorded) const {
  if (!recorded.empty())
    if (const auto checked = registry_->check_layout(key(), *entry_->own, recorded); !checked)
      return checked.reason();
  return std::make_shared<const std::string>(std::move(recorded));
}

void group_version::note_waiting_call(bool wants_old_leader) {
  entry_->has_waiting_calls = true;
  if (!wants_old_leader || !registry_->how_.on_demand || wants_old_leader_.exchange(true))
    return;
  const std::lock_guard guard{registry_->mutex_};
  registry_->groups_for_old_leaders_.push_back(weak_from_this());
}

bool group_version::lacks_layout() const noexcept {
  return entry_->agreed_id != 0 && !is_given_up_
         && (!has_layout_
             || (!is_layout_current_ && !entry_->is_limited && !omits_layout_
                 && entry_->agreed_id == in_force_id_));
}

std::string group_version::layout_to_record() const {
  return entry_->is_limited || omits_layout_ ? std::string{} : *entry_->own->encoded_layout;
}

bool group_version::is_behind() const {
  if (entry_->agreed_id == in_force_id_)
    return false;
  const std::lock_guard guard{registry_->mutex_};
  return !in_force_ || supersedes(entry_->agreed->record, in_force_->record);
}

bool group_version::holds_commands() {
  const auto& on_demand = registry_->how_.on_demand;
  if (!on_demand || is_given_up_ || (!entry_->is_deciding && !is_behind()))
    return awaits_first_record();
  if (!is_demanded_.exchange(true))
    on_demand(group_);
  return true;
}

bool group_version::holds_query(uint32_t message) {
  std::unique_lock guard{registry_->mutex_};
  const bool is_taken = !awaits_first_record() && (!in_force_ || in_force_->takes(message));
  guard.unlock();
  return !is_taken && holds_commands();
}

terms_ptr group_version::agreed() const {
  const std::lock_guard guard{registry_->mutex_};
  return entry_->agreed;
}

terms_ptr group_version::in_force() const {
  const std::lock_guard guard{registry_->mutex_};
  return in_force_ ? in_force_ : entry_->agreed;
}

} // namespace caucus::upgrades
