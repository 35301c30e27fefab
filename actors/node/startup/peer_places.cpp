#include "actors/node/startup/peer_places.hpp"
#include "base/generation.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Of one peer. More come only where groups disagree, and the newest are the likeliest.
constexpr size_t places_max = 8;

void add_place(std::vector<endpoint>& places, const endpoint& x) {
  if (places.size() < places_max && std::find(places.begin(), places.end(), x) == places.end())
    places.push_back(x);
}

} // namespace

endpoint listed_or(const endpoint& in_directory, node_id peer, const node_options& options) {
  const auto listed = options.members.find(peer);
  return listed != options.members.end() && options.join_at.empty() ? listed->second : in_directory;
}

peer_places recorded_places(const node_options& options,
                            const std::vector<persistence::recovered_group>& groups) {
  peer_places known;
  for (const auto& [id, address] : options.members)
    known.try_emplace(id);
  for (const auto& group : groups)
    if (!group.damaged)
      for (const auto& [id, address] : group.latest_members().addresses)
        add_place(known[id], address);
  known.erase(options.id);
  return known;
}

peer_places places_to_dial(const peer_places& said, const node_options& options) {
  peer_places dialled;
  for (const auto& [id, places] : said) {
    auto& all = dialled[id];
    if (const auto told = options.members.find(id); told != options.members.end())
      all.push_back(told->second);
    for (const auto& x : places)
      add_place(all, x);
  }
  return dialled;
}

} // namespace caucus
