#include "actors/cluster/rules/zones.hpp"

#include "base/ascii_case.hpp"

namespace caucus::cluster {

namespace {

std::string_view zone_of(const node_list& all, uint64_t node) {
  const auto* record = all.find(node);
  return record == nullptr ? std::string_view{} : record->traits.zone;
}

} // namespace

size_t zone_neighbours(const node_list& all, const node_set& others, uint64_t node) {
  const auto zone = zone_of(all, node);
  const auto is_neighbour = [&](uint64_t id) { return id != node && zone_of(all, id) == zone; };
  return zone.empty() ? 0 : static_cast<size_t>(std::ranges::count_if(others, is_neighbour));
}

node_set nodes_in_zone(const node_list& all, std::string_view zone) {
  node_set found;
  for (const auto& [id, node] : all.nodes)
    if (!zone.empty() && equal_without_case(node.traits.zone, zone))
      found.insert(id);
  return found;
}

std::set<std::string> zone_names(const node_list& all) {
  std::set<std::string> found;
  for (const auto& [id, node] : all.nodes)
    if (!node.traits.zone.empty())
      found.insert(node.traits.zone);
  return found;
}

std::string critical_zone(const node_list& all, const node_set& voters) {
  for (const auto id : voters)
    if (const auto zone = zone_of(all, id);
        !zone.empty() && 2 * (zone_neighbours(all, voters, id) + 1) >= voters.size())
      return std::string{zone};
  return {};
}

} // namespace caucus::cluster
