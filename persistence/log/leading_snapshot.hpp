#pragma once

#include "persistence/log/wal_recovery.hpp"

#include <algorithm>

namespace caucus::persistence {

/// Whether the group's log goes on where a snapshot that ends with this entry stops: the log has
/// the entry, or begins after it. Another one was received and not yet put in the log's place; it
/// is as good as never received.
bool leads_to_log(const recovered_group& group, raft::entry_id last);

/// Whether a snapshot that fails so is gone for good. Otherwise it may be sound, and only can't be
/// read now: too many files are open, say.
[[nodiscard]] inline bool is_lost(const error& why) {
  return why.code == errc::malformed || why.code == errc::not_found;
}

/// Whether another node can send the group's state.
[[nodiscard]] inline bool has_other_voters(const recovered_group& of, node_id self) {
  return std::ranges::any_of(of.latest_members().voters, [self](node_id x) { return x != self; });
}

} // namespace caucus::persistence
