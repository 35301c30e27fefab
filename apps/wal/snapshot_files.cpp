#include "apps/wal/snapshot_files.hpp"

#include "base/generation.hpp"
#include "persistence/database/saved_snapshots.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"
#include "persistence/snapshots/snapshot_receiver.hpp"

#include <algorithm>

namespace caucus::wal_tool {

using namespace persistence;

namespace {

constexpr size_t copy_step_bytes = size_t{1} << 20;

result<void> verify(directory& dir, const snapshot_name& name) {
  auto reader = snapshot_reader::open(dir, name);
  return reader ? reader->verify() : result<void>{reader.reason()};
}

/// Nothing if the database has no state from which the group's log goes on.
result<std::optional<kept_snapshot>> check_saved_state(const saved_states& states,
                                                       const recovered_group& group) {
  const auto state = states.find(group.descriptor.group);
  if (state && (!*state || !leads_to_log(group, (*state)->last)))
    return std::optional<kept_snapshot>{};
  if (const auto sound = state ? (*state)->verify() : state.reason(); !sound)
    return sound.reason();
  return std::optional{snapshot_of(**state, group)};
}

} // namespace

checked_snapshots check_snapshots(directory& dir, const saved_states& states,
                                  const wal_recovery& log) {
  checked_snapshots found;
  for (const auto& group : log.groups) {
    if (group.damaged)
      continue;
    const auto saved = check_saved_state(states, group);
    if (saved && *saved)
      found.saved.emplace(group.descriptor.group, **saved);
    else if (!saved && is_placed(group.descriptor.generation))
      found.problems.push_back(
        {"db-*", 0, "state of group " + group.descriptor.name, saved.reason().what});
    if (!saved && !is_lost(saved.reason()))
      found.unreadable.insert(group.descriptor.name);
    const auto saved_end = saved && *saved ? (*saved)->at.last.index : index_t{};
    bool has_begin = !group.begins_after.last.index || saved_end;
    for (const auto& snapshot : group.snapshots) {
      const snapshot_name name{group.descriptor.group, snapshot.at.last};
      const auto sound = snapshot.is_small ? result<void>{} : verify(dir, name);
      const bool may_be_saved =
        !sound && sound.reason().code == errc::not_found && is_placed(group.descriptor.generation);
      if (!sound && !is_lost(sound.reason()))
        found.unreadable.insert(group.descriptor.name);
      if (sound)
        has_begin = has_begin || leads_to_log(group, snapshot.at.last);
      else if (!may_be_saved || (name.last.index > saved_end && saved))
        found.problems.push_back({file_name(name), 0, "snapshot of group " + group.descriptor.name,
                                  may_be_saved ? "neither this file nor the database (db-*) has it"
                                               : sound.reason().what});
    }
    if (!has_begin)
      found.lost[group.descriptor.name] = "its log begins after entry "
                                          + std::to_string(group.begins_after.last.index.value())
                                          + ", and no snapshot of what came before can be read";
  }
  return found;
}

result<void> copy_snapshot(directory& from, directory& into, const snapshot_name& name) {
  auto source = snapshot_reader::open(from, name);
  if (!source)
    return std::move(source).reason();
  auto target = snapshot_receiver::create(into, source->offer()); // Checks what it is given.
  if (!target)
    return std::move(target).reason();
  std::vector<std::byte> bytes(copy_step_bytes);
  while (!target->is_complete()) {
    const auto at = target->resume_at();
    const auto part =
      std::span{bytes}.first(std::min<uint64_t>(bytes.size(), source->offer().file_bytes - at));
    if (auto done = source->read_raw(at, part); !done)
      return done;
    if (auto done = target->take(at, part); !done)
      return done;
  }
  return target->publish();
}

result<kept_snapshot> copy_saved_state(const saved_states& from, const recovered_group& log,
                                       cluster_id cluster, directory& into) {
  const auto state = from.find(log.descriptor.group);
  if (!state || !*state)
    return state ? error{errc::not_found, "the database has no state of it"} : state.reason();
  if (auto written = write_snapshot_file(**state, log, cluster, into); !written)
    return written.reason();
  auto file = snapshot_of(**state, log);
  file.is_in_database = false;
  return file;
}

} // namespace caucus::wal_tool
