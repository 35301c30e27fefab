#include "actors/node/startup/disowned_directory.hpp"

#include "actors/modules/keys/commands.hpp"
#include "actors/modules/versions/commands.hpp"
#include "base/generation.hpp"
#include "persistence/log/last_segment.hpp"
#include "persistence/records/compressed_command.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// A node proposes some commands by itself, even if nobody ever uses the group.
bool may_have_caller(const raft::command& x) {
  if (!raft::is_command(x.kind))
    return false;
  const auto payload = persistence::original_payload(x);
  return !payload
         || !(is_own(*payload, commands::switch_version)
              || is_own(*payload, commands::record_layout)
              || is_own(*payload, commands::expire_keys));
}

} // namespace

bool has_founded_group(const persistence::wal_recovery& found, node_id self) {
  const auto has_demoted = [self](const auto& x) { return !x.members->is_voter(self); };
  return std::any_of(found.groups.begin(), found.groups.end(), [&](const auto& x) {
    return x.last && x.descriptor.members.is_voter(self) && x.hard.voted_for != raft::forgotten_vote
           && std::none_of(x.configurations.begin(), x.configurations.end(), has_demoted);
  });
}

bool may_have_acknowledged(const persistence::wal_recovery& found) {
  return std::any_of(found.groups.begin(), found.groups.end(), [](const auto& x) {
    if (is_catalog(x.descriptor.generation))
      return false;
    const auto first = x.begins_after.last.index;
    // The snapshot that a backup becomes has a configuration with the number of its last entry.
    const bool has_compacted = first && x.begins_after.members.id != first;
    return x.damaged || has_compacted || x.tail.size() != x.last - first
           || std::any_of(x.tail.begin(), x.tail.end(),
                          [](const auto& entry) { return may_have_caller(entry->body); });
  });
}

result<void> discard_state(persistence::directory& dir) {
  if (auto forgotten = persistence::forget_last_segment(dir); !forgotten)
    return forgotten;
  const auto names = dir.list();
  if (!names)
    return names.reason();
  for (const auto& name : *names)
    if (name.starts_with("wal-") || name.starts_with("snap"))
      if (auto removed = dir.remove(name); !removed)
        return removed;
  return dir.sync();
}

void forget_votes(persistence::wal_recovery& found, persistence::wal& log) {
  for (auto& x : found.groups) {
    if (x.damaged)
      continue;
    x.hard.voted_for = raft::forgotten_vote;
    raft::persist_batch batch;
    batch.hard = x.hard;
    log.add(x.descriptor.group, batch);
  }
}

} // namespace caucus
