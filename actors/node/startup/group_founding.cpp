#include "actors/node/startup/group_founding.hpp"

#include "actors/node/startup/peer_places.hpp"

#include <algorithm>
#include <charconv>

namespace caucus {

namespace {

using persistence::recovered_group;

/// "1,2,3" or "1,2,3 from a backup"; nothing if the text was cut.
std::set<node_id> parse_founders(std::string_view text) {
  text = text.substr(0, text.find(' '));
  std::set<node_id> ids;
  while (!text.empty()) {
    const auto item = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), item.size() + 1));
    uint64_t id = 0;
    const auto [end, status] = std::from_chars(item.data(), item.data() + item.size(), id);
    if (status != std::errc{} || end != item.data() + item.size())
      return {};
    ids.insert(node_id{id});
  }
  return ids;
}

/// Whoever has joined a group began it without members here.
bool was_founded_here(const recovered_group& x) { return !x.descriptor.members.voters.empty(); }

std::optional<endpoint> find_address(node_id id, const node_options& options,
                                     const std::vector<recovered_group>& groups) {
  if (const auto told = options.members.find(id); told != options.members.end())
    return told->second;
  for (const auto& group : groups)
    for (const auto* members : {&group.latest_members(), &group.descriptor.members})
      if (const auto said = members->addresses.find(id); said != members->addresses.end())
        return said->second;
  return std::nullopt;
}

} // namespace

membership::founding find_founding(const persistence::wal_recovery& found,
                                   const node_options& options) {
  if (found.founding.id)
    return found.founding;
  // A directory from before foundings were written: a group that wasn't joined names them.
  const auto founded = std::find_if(found.groups.begin(), found.groups.end(), was_founded_here);
  if (founded != found.groups.end())
    return membership::founded_by(founded->descriptor.members.voters);
  if (options.join || !found.groups.empty())
    return {};
  return membership::founded_by(ids_of(options.members));
}

std::set<node_id> find_founders(const membership::founding& founding, const node_options& options,
                                const std::vector<recovered_group>& groups) {
  const bool has_origin = !membership::origin_name(founding).empty(); // The hash has it, too.
  const auto are_founders = [&](const std::set<node_id>& x) {
    return !x.empty() && (has_origin || membership::founded_by(x).id == founding.id);
  };
  if (auto named = parse_founders(founding.members); are_founders(named))
    return named;
  if (auto listed = ids_of(options.members); !has_origin && are_founders(listed))
    return listed;
  const auto founded = std::find_if(groups.begin(), groups.end(), [&](const recovered_group& x) {
    return are_founders(x.descriptor.members.voters);
  });
  return founded == groups.end() ? std::set<node_id>{} : founded->descriptor.members.voters;
}

membership::configuration members_of_new_group(const membership::founding& founding,
                                               const node_options& options,
                                               const std::vector<recovered_group>& groups) {
  const auto founders = find_founders(founding, options, groups);
  // --join means nothing to a node that has founded groups.
  const bool has_joined =
    options.join && std::none_of(groups.begin(), groups.end(), was_founded_here);
  membership::configuration members;
  if (has_joined || !founders.contains(options.id))
    return members;
  members.voters = founders;
  for (auto id : founders)
    if (auto address = find_address(id, options, groups))
      members.addresses.emplace(id, *std::move(address));
  return members;
}

std::set<node_id> who_may_know(const membership::founding& founding, const node_options& options,
                               const std::vector<recovered_group>& groups) {
  std::set<node_id> peers;
  for (const auto& [id, places] : recorded_places(options, groups))
    peers.insert(id);
  if (const auto founders = find_founders(founding, options, groups); founders.contains(options.id))
    peers.insert(founders.begin(), founders.end());
  peers.erase(options.id);
  return peers;
}

void warn_of_strangers(const persistence::wal_recovery& found, const node_options& options,
                       logger& log) {
  auto strangers = ids_of(options.members);
  bool has_members = false;
  for (const auto& group : found.groups) {
    const auto& members = group.latest_members();
    has_members |= !members.voters.empty();
    std::erase_if(strangers, [&](node_id id) { return members.is_member(id); });
  }
  if (has_members && !strangers.empty())
    log.warning("event=listed_without_being_member nodes="
                + membership::founded_by(strangers).members
                + " action=\"--members gives only addresses to a node that has groups: start a new "
                  "node with --join and use add-member, and leave out who was removed\"");
}

} // namespace caucus
