#include "actors/node/startup/saved_beginning.hpp"

#include "base/generation.hpp"
#include "persistence/database/saved_snapshots.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/snapshots/snapshot_catalog.hpp"

namespace caucus {

namespace {

using persistence::recovered_group;
using persistence::saved_state;

group_beginning begin_with(const saved_state& state, const recovered_group& known,
                           const snapshot_store& store) {
  const auto group = known.descriptor.group;
  group_beginning begin{.loaded = snapshot_of(state, known),
                        .backlog = {.bytes = store.log_bytes(group, state.last.index),
                                    .entries = known.last - state.last.index,
                                    .snapshot_bytes = state.bytes()}};
  for (auto x : known.snapshots) {
    if (!leads_to_log(known, x.at.last) || x.at.last.index > state.last.index)
      continue;
    x.is_in_database =
      !x.is_small && !persistence::snapshot_reader::open(store.directory(), {group, x.at.last});
    x.bytes = {};
    begin.snapshots.push_back(std::move(x));
  }
  if (!begin.snapshots.empty()) { // The log since then is still to be cut.
    const auto marked = begin.snapshots.front().at.last.index;
    begin.backlog.bytes = store.log_bytes(group, marked);
    begin.backlog.entries = known.last - marked;
  }
  return begin;
}

/// Nothing if the database has no state from which the log goes on.
result<std::optional<saved_state>> find_usable(const recovered_group& known,
                                               const persistence::saved_states& states,
                                               persistence::state_slot& slot) {
  auto found = states.find(known.descriptor.group);
  slot.was_used = found ? found->has_value() : found.reason().code == errc::malformed;
  if (!found || !*found)
    return found;
  if (!leads_to_log(known, (*found)->last))
    return std::optional<saved_state>{};
  if (auto sound = (*found)->table->is_writable() ? result<void>{} : (*found)->verify(); !sound)
    return sound.reason();
  return found;
}

} // namespace

result<group_beginning> choose_saved_beginning(const recovered_group& known,
                                               const snapshot_store& store, node_id self,
                                               const persistence::saved_states& states,
                                               persistence::state_slot& slot) {
  auto found = find_usable(known, states, slot);
  const auto failure = [&] {
    return error{found.reason().code,
                 "group '" + known.descriptor.name + "': " + found.reason().what};
  };
  if (!found && found.reason().code == errc::version_mismatch)
    return failure();
  const auto* state = found && *found ? &**found : nullptr;
  const bool has_newer = std::ranges::any_of(known.snapshots, [&](const auto& x) {
    return state == nullptr
           || (x.at.last.index > state->last.index && leads_to_log(known, x.at.last));
  });
  auto begin = state == nullptr || has_newer ? choose_beginning(known, store, self)
                                             : result{group_beginning{}};
  if (!begin && (state == nullptr || begin.reason().code == errc::version_mismatch))
    return found ? begin.reason()
                 : error{begin.reason().code, begin.reason().what + "; " + found.reason().what};
  if (state != nullptr
      && (!begin || !begin->loaded || begin->loaded->at.last.index <= state->last.index)) {
    auto saved = begin_with(*state, known, store);
    saved.damaged_end = has_newer ? known.snapshots.front().at.last.index : index_t{};
    slot.beginning = *std::move(found);
    return saved;
  }
  const bool is_lost = begin->lost.code != errc::none;
  if (!found && found.reason().code != errc::malformed && is_lost)
    return failure(); // It may be intact.
  for (auto& x : begin->damaged)
    if (x.code == errc::not_found)
      x.what = "the database (db-*) lacks the state, and " + x.what;
  if (!found && slot.was_used)
    begin->damaged.insert(begin->damaged.begin(), found.reason());
  if (slot.was_used
      && !is_lost) // Otherwise it may be the last copy, and stays until it is replaced.
    slot.forget();
  return begin;
}

result<void> remove_unknown_states(persistence::directory& dir,
                                   const persistence::wal_recovery& log,
                                   persistence::saved_states& states) {
  const auto files = persistence::snapshot_catalog::read(dir);
  if (!files)
    return files.reason();
  persistence::table_names wanted;
  persistence::table_names needed;
  for (const auto& x : log.groups) {
    const auto group = x.descriptor.group;
    if (x.damaged || x.last)
      wanted.insert(group.value());
    const bool lacks_file = !x.snapshots.empty() && !x.snapshots.front().is_small
                            && !std::ranges::contains(files->of(group), x.snapshots.front().at.last,
                                                      &persistence::snapshot_name::last);
    if (lacks_file || (x.damaged && is_managed(x.descriptor.generation)))
      needed.insert(group.value());
  }
  states.tables->keep_only(wanted, needed);
  return {};
}

} // namespace caucus
