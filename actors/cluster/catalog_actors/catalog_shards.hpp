#pragma once

#include "actors/cluster/calls/handle_factory.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/named/kind_client.hpp"

namespace caucus::cluster {

/// The shards of a kind as the node's copy of the catalog has them.
std::unique_ptr<shard_source> make_catalog_shards(std::string kind,
                                                  std::span<const handler_row> messages,
                                                  handle_factory handles,
                                                  kind_founder_actor founder);

/// Answers the query of a `shard_count_actor` for another program.
caf::strong_actor_ptr make_shard_counter(caf::actor_system& system, std::string kind,
                                         std::shared_ptr<const catalog_copy> copy);

} // namespace caucus::cluster
