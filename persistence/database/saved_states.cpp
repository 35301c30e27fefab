#include "persistence/database/saved_states.hpp"

#include "persistence/database/rocks_database.hpp"

#include <bit>

namespace caucus::persistence {

result<void> state_slot::save(const saved_state& state, std::span<const table_record> changes) {
  const std::lock_guard guard{mutex_};
  if (is_revoked_)
    return error{errc::stopping, "the replica was closed"};
  return state.table->save(changes, group_.value(), state.encode_head());
}

void state_slot::forget() {
  if (const auto tables = database_.lock())
    tables->forget(group_.value());
}

void state_slot::set_waker(std::function<void()> wake) {
  const std::lock_guard guard{mutex_};
  wake_ = std::move(wake);
}

void state_slot::wake() {
  std::unique_lock guard{mutex_};
  const auto wake = wake_;
  guard.unlock();
  if (wake)
    wake();
}

void state_slot::revoke() {
  const std::lock_guard guard{mutex_};
  is_revoked_ = true;
}

saved_states::saved_states(std::shared_ptr<database> in) : tables{std::move(in)} {
  tables->on_failure([slots = slots_] {
    std::unique_lock guard{slots->mutex};
    const auto all = slots->all;
    guard.unlock();
    for (const auto& [group, slot] : all)
      if (const auto known = slot.lock())
        known->wake();
  });
}

std::unique_ptr<saved_states> saved_states::open_to_read(directory& dir) {
  return std::make_unique<saved_states>(make_rocks_reader(dir));
}

result<std::optional<saved_state>> saved_states::find(group_id group) const {
  auto found = tables->find(group.value());
  if (!found)
    return found.reason();
  if (!*found)
    return std::optional<saved_state>{};
  auto state = saved_state::decode(**std::move(found));
  return state ? result{std::optional{*std::move(state)}} : state.reason();
}

result<std::map<group_id, index_t>> saved_states::ends() const {
  const auto names = tables->names();
  if (!names)
    return names.reason();
  std::map<group_id, index_t> all;
  for (const auto name : *names) {
    const auto found = find(group_id{name});
    if (!found && found.reason().code != errc::malformed)
      return found.reason();
    if (found && *found)
      all.emplace(name, (*found)->last.index);
  }
  return all;
}

std::shared_ptr<state_slot> saved_states::claim(group_id group) {
  auto slot = std::make_shared<state_slot>(tables, group);
  std::unique_lock guard{slots_->mutex};
  if (std::has_single_bit(slots_->all.size()))
    std::erase_if(slots_->all, [](const auto& x) { return x.second.expired(); });
  const auto earlier = std::exchange(slots_->all[group], slot).lock();
  guard.unlock();
  if (earlier)
    earlier->revoke();
  return slot;
}

} // namespace caucus::persistence
