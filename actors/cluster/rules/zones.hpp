#pragma once

#include "actors/cluster/records/records.hpp"

namespace caucus::cluster {

// What the nodes' zones mean for a group. A node without a zone shares it with no other. Pure.

/// How many of `others` are in the zone of `node`, not counting itself.
size_t zone_neighbours(const node_list& all, const node_set& others, uint64_t node);
node_set nodes_in_zone(const node_list& all, std::string_view zone);
std::set<std::string> zone_names(const node_list& all);
/// A zone whose loss would leave these voters without a majority; empty if there is none.
std::string critical_zone(const node_list& all, const node_set& voters);

} // namespace caucus::cluster
