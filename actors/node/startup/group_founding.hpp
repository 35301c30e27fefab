#pragma once

#include "actors/context/node_context.hpp"
#include "base/feature_level.hpp"
#include "base/generation.hpp"
#include "membership/configuration.hpp"
#include "persistence/log/wal_recovery.hpp"

#include <string_view>

namespace caucus {

/// What a cluster begins with on those who found it.
inline membership::configuration founding_members(const node_options& options) {
  membership::configuration members;
  members.voters = ids_of(options.members);
  members.addresses = options.members;
  return members;
}

/// The newest feature level that the options allow.
inline uint16_t spoken_level(const node_options& options) {
  return options.feature_level == 0 ? feature_level::newest
                                    : static_cast<uint16_t>(options.feature_level);
}

/// Which cluster the node belongs to; none for one that joins and has met nobody yet. What was
/// written stays, whatever lists come later: members change, foundings don't.
membership::founding find_founding(const persistence::wal_recovery& found,
                                   const node_options& options);

/// Who founded the cluster. Empty if that is unknown: to a node that joins, and where so many did
/// that the founding doesn't name them all and neither --members nor a group has the same.
std::set<node_id> find_founders(const membership::founding& founding, const node_options& options,
                                const std::vector<persistence::recovered_group>& groups);

/// What a new group begins with on this node. It must be the same on all of them, and the founders
/// are all that they agree on for sure: --members has those of the day on which a node was started.
/// Who has joined begins without any and learns them from the log.
membership::configuration
members_of_new_group(const membership::founding& founding, const node_options& options,
                     const std::vector<persistence::recovered_group>& groups);

/// The peers that may know another data directory of this node: all whom it knows, and who founded
/// the cluster with it, although --members may leave them out.
std::set<node_id> who_may_know(const membership::founding& founding, const node_options& options,
                               const std::vector<persistence::recovered_group>& groups);

/// --members makes nobody a member once there are groups, though it may look so.
void warn_of_strangers(const persistence::wal_recovery& found, const node_options& options,
                       logger& log);

} // namespace caucus
