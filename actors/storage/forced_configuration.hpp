#pragma once

#include "membership/configuration_codec.hpp"
#include "persistence/log/wal_recovery.hpp"

namespace caucus {

/// An entry behind all that the replica has, which makes `members` its configuration: one voter.
/// `term` must be one in which no other node had a leader.
inline raft::persist_batch forced_configuration(const persistence::recovered_group& x,
                                                const membership::configuration& members,
                                                term_t term) {
  auto last = std::make_shared<raft::entry>();
  last->id = {x.last + 1, term};
  if (!x.tail.empty())
    last->wall_ns = x.tail.back()->wall_ns;
  else if (!x.snapshots.empty())
    last->wall_ns = x.snapshots.front().wall_ns;
  last->body.kind = raft::entry_kind::configuration;
  last->body.payload = shared_bytes::copy_of(membership::encode_payload(members));
  raft::persist_batch batch;
  batch.hard = raft::hard_state{term, *members.voters.begin(), x.hard.commit, x.hard.time_lag_ns};
  batch.entries.push_back(std::move(last));
  return batch;
}

} // namespace caucus
