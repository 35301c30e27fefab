#include "actors/upgrades/group_version.hpp"

namespace caucus::upgrades {

result<terms_ptr> group_version::switch_to(const version_record& record) {
  const auto& on_demand = registry_->how_.on_demand;
  std::unique_lock guard{registry_->mutex_};
  if (const auto why = why_older(program(), record); !why.empty()) {
    // Not adopted: one group from another cluster's backup must not stop all others of its kind.
    entry_->unreadable_version = record.program.version;
    return error{errc::version_mismatch, program_registry::describe_refusal(key(), why)};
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

bool group_version::is_behind() const {
  if (entry_->agreed_id == in_force_id_)
    return false;
  const std::lock_guard guard{registry_->mutex_};
  return !in_force_ || supersedes(entry_->agreed->record, in_force_->record);
}

bool group_version::holds_commands() {
  const auto& on_demand = registry_->how_.on_demand;
  if (!on_demand || is_given_up_ || (!entry_->is_deciding && !is_behind()))
    return false;
  if (!is_demanded_.exchange(true))
    on_demand(group_);
  return true;
}

bool group_version::holds_query(uint32_t message) {
  std::unique_lock guard{registry_->mutex_};
  const bool is_taken = !in_force_ || in_force_->takes(message);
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
