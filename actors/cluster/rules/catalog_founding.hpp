#pragma once

// Who founds the catalog of a cluster that was started with `--members` (ADR 0027). Pure.

#include "actors/cluster/records/records.hpp"

#include <optional>

namespace caucus::cluster {

/// What a node without a catalog has heard from the others that have none.
struct founding_round {
  uint64_t self = 0;
  address_book known{}; ///< The nodes that it knows, and itself.
  /// The nodes that each answering node knows. Those that it has never met have an empty address.
  std::map<uint64_t, address_book> answers{};
  node_set blank{}; ///< These have lost their disks, and found nothing.
};

/// The catalog's first members, if this node is to found it. A majority must have answered, and
/// every node that one of them has ever met. Two majorities share a node, which has met the founder
/// of any earlier catalog. So that founder is asked, and no second catalog arises.
std::optional<address_book> plan_catalog(const founding_round& x);

inline constexpr const char* why_no_catalog =
  "the cluster has no catalog yet: it gets one when a majority of its founders are connected, and "
  "all that have ever run";

node_set first_catalog_voters(const address_book& first_members);

} // namespace caucus::cluster
