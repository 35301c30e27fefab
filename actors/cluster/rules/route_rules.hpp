#pragma once

#include "actors/cluster/rules/term_epoch.hpp"
#include "caucus/messages.hpp"

namespace caucus::cluster {

/// Makes one replica's error retryable. Returns whether another replica should be asked.
inline bool hide_local(errc& reason) {
  const bool is_local = reason == errc::stopping || reason == errc::not_member
                        || reason == errc::no_such_group || reason == errc::no_leader
                        || reason == errc::not_leader;
  if (is_local)
    reason = errc::no_leader;
  return is_local || reason == errc::storage_full;
}

/// A recovery may have lost commands, so no handle may report successes on both sides of one. Makes
/// a command's outcome unknown if it is from after `epoch`, which the first success sets. Returns
/// whether it has changed the outcome.
inline bool hide_recovered(std::optional<uint64_t>& epoch, outcome& x) {
  if (x.kind != outcome_kind::committed || x.term == 0)
    return false;
  epoch = epoch.value_or(epoch_of(x.term));
  if (epoch_of(x.term) <= *epoch)
    return false;
  x = {.kind = outcome_kind::unknown, .reason = errc::leadership_lost};
  return true;
}

} // namespace caucus::cluster
