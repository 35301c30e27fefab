#include "actors/cluster/rules/catalog_founding.hpp"

#include "actors/cluster/rules/placement.hpp"
#include "membership/configuration.hpp"

#include <ranges>

namespace caucus::cluster {

std::optional<address_book> plan_catalog(const founding_round& x) {
  if (2 * x.answers.size() <= x.known.size() || !x.answers.contains(x.self)
      || x.known.size() > membership::members_max)
    return std::nullopt;
  const auto is_accounted_for = [&x](const auto& node) {
    return x.known.contains(node.first) && (node.second.empty() || x.answers.contains(node.first));
  };
  auto members = x.known;
  for (const auto& [id, nodes] : x.answers) {
    const bool comes_first = id < x.self && nodes.size() == x.known.size() && !x.blank.contains(id);
    if (comes_first || !nodes.contains(x.self) || !nodes.contains(id)
        || !std::ranges::all_of(nodes, is_accounted_for))
      return std::nullopt;
    members[id] = nodes.at(id);
  }
  const auto lacks_address = [](const auto& node) { return node.second.empty(); };
  return std::ranges::any_of(members, lacks_address) ? std::nullopt : std::optional{members};
}

node_set first_catalog_voters(const address_book& first_members) {
  return first_members | std::views::keys | std::views::take(catalog_voters_max)
         | std::ranges::to<node_set>();
}

} // namespace caucus::cluster
