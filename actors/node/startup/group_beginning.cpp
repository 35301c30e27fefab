#include "actors/node/startup/group_beginning.hpp"

#include "base/generation.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/snapshots/snapshot_catalog.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Reads the files to their ends. False if the log lists no snapshot.
bool are_all_unreadable(persistence::directory& dir, const persistence::recovered_group& known) {
  return !known.snapshots.empty()
         && !snapshot_store::find_sound(dir, known.descriptor.group, known.snapshots).newest;
}

} // namespace

result<group_beginning> choose_beginning(const persistence::recovered_group& known,
                                         const snapshot_store& store, node_id self) {
  group_beginning begin{.snapshots = known.snapshots};
  std::erase_if(begin.snapshots, [&](const auto& x) { return !leads_to_log(known, x.at.last); });
  auto found =
    snapshot_store::find_sound(store.directory(), known.descriptor.group, begin.snapshots);
  for (const auto& x : found.damaged)
    if (x.code == errc::version_mismatch) // An older one would hide that newer builds have written.
      return error{x.code, "group '" + known.descriptor.name + "': " + x.what};
  begin.damaged_end = found.damaged.empty() ? index_t{} : begin.snapshots.front().at.last.index;
  const auto after = known.begins_after.last.index;
  if (!found.newest && after) {
    std::string why;
    for (const auto& x : found.damaged)
      why += (why.empty() ? ": " : "; ") + x.what;
    const bool are_lost =
      std::all_of(found.damaged.begin(), found.damaged.end(), persistence::is_lost);
    error lost{are_lost ? errc::wal_corrupt : errc::io_failed,
               "group '" + known.descriptor.name + "': its log begins after entry "
                 + std::to_string(after.value())
                 + ", and no snapshot of what came before can be read" + why};
    if (!are_lost || !has_other_voters(known, self))
      return lost;
    return group_beginning{.damaged = std::move(found.damaged),
                           .damaged_end = begin.damaged_end,
                           .lost = std::move(lost)};
  }
  std::erase_if(begin.snapshots, [&](const auto& x) {
    return !found.newest || x.at.last.index > found.newest->at.last.index;
  });
  for (auto& x : begin.snapshots)
    x.bytes = {}; // The log has them.
  const auto loaded = found.newest ? found.newest->at.last.index : index_t{};
  begin.backlog = {.bytes = store.log_bytes(known.descriptor.group, loaded),
                   .entries = known.last.value() - std::min(known.last, loaded).value(),
                   .snapshot_bytes = found.bytes};
  begin.loaded = std::move(found.newest);
  begin.damaged = std::move(found.damaged);
  return begin;
}

raft::recovered_state core_state(persistence::recovered_group& from_disk) {
  const auto* compacted = persistence::find(from_disk.snapshots, from_disk.begins_after.last);
  return {.hard = from_disk.hard,
          .members = from_disk.members(),
          .members_id = from_disk.begins_after.members.id,
          .configurations = std::move(from_disk.configurations),
          .compacted = from_disk.begins_after.last,
          .runs = std::move(from_disk.runs),
          .last = from_disk.last,
          .tail = std::move(from_disk.tail),
          .wall_ns = from_disk.snapshots.empty() ? 0 : from_disk.snapshots.front().wall_ns,
          .applied = {},
          .compacted_wall_ns = compacted == nullptr ? 0 : compacted->wall_ns};
}

bool may_be_successor(const persistence::recovered_group& x) {
  return x.descriptor.members.voters.empty()
         && (is_managed(x.descriptor.generation) || x.hard.voted_for == raft::forgotten_vote);
}

std::string permission_to_begin_anew(const persistence::group_descriptor& x,
                                     const std::string& name) {
  return name + "@" + std::to_string(x.uid.value());
}

std::string how_to_begin_anew(const persistence::recovered_group& x, const std::string& name,
                              node_id self) {
  const auto option = "--begin-anew " + permission_to_begin_anew(x.descriptor, name);
  if (x.latest_members().members() == std::vector{self})
    return "this log knows no other replica of the group, so keep the directory, and see what "
           "'caucus log repair' can save, or restore a backup; only if members were added in the "
           "damaged part, discard this replica with "
           + option;
  return "if a majority of the other members has the group, start this node once with " + option
         + ", which brings everything back; if none has it, see what 'caucus log repair' can save";
}

result<void> remove_unknown_snapshots(persistence::directory& dir,
                                      const persistence::wal_recovery& found, size_t spare_files,
                                      const persistence::saved_ends& saved) {
  const auto catalog = persistence::snapshot_catalog::read(dir);
  if (!catalog)
    return catalog.reason();
  if (auto done = persistence::remove_leftovers(dir, *catalog); !done)
    return done;
  std::vector<persistence::snapshot_name> unknown;
  for (const auto& [group, names] : catalog->groups) {
    const auto known =
      std::find_if(found.groups.begin(), found.groups.end(),
                   [&group = group](const auto& x) { return x.descriptor.group == group; });
    if (known == found.groups.end()) {
      unknown.insert(unknown.end(), names.begin(), names.end());
    } else if (!known->damaged) {
      const auto& listed = known->snapshots;
      const auto oldest = listed.empty() ? index_t{} : listed.back().at.last.index;
      auto unlisted = catalog->surplus(group, oldest, spare_files);
      for (const auto& name : names)
        if (name.last.index >= oldest && persistence::find(listed, name.last) == nullptr)
          unlisted.push_back(name);
      // An unlisted file may be the last sound copy of the group's state.
      const bool is_saved =
        saved.contains(group) && saved.at(group) >= known->begins_after.last.index;
      if (!unlisted.empty() && (is_saved || !are_all_unreadable(dir, *known)))
        unknown.insert(unknown.end(), unlisted.begin(), unlisted.end());
    }
  }
  return persistence::remove_snapshots(dir, unknown);
}

} // namespace caucus
