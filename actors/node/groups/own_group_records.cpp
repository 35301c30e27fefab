#include "actors/node/groups/own_group_records.hpp"

#include "actors/node/startup/group_beginning.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>

namespace caucus {

persistence::recovered_group* own_group_records::recall(const std::string& name) {
  if (const auto known = stored_.own_groups.find(name); known != stored_.own_groups.end())
    return &stored_.recovery.groups[known->second];
  if (!stored_.own_groups.contains("")) // Else the names of some can't be read.
    return nullptr;
  const auto group = describe_new(name).group;
  const auto known = std::find_if(stored_.recovery.groups.begin(), stored_.recovery.groups.end(),
                                  [&](const auto& x) { return x.descriptor.group == group; });
  return known == stored_.recovery.groups.end() ? nullptr : &*known;
}

bool own_group_records::begins_anew(const std::string& name, const error& why) {
  auto& known = *recall(name);
  if (!node_.options.begin_anew.contains(permission_to_begin_anew(known.descriptor, name)))
    return false;
  node_.log().warning("group=" + name + " event=begins_anew reason=\"" + to_string(why)
                      + R"(" action="add this node to the group if it was removed")");
  persistence::recovered_group anew;
  anew.descriptor = {known.descriptor.group,
                     std::max<uint64_t>(known.descriptor.generation, 1),
                     name,
                     replica_uid{stored_.recovery.boot.value()},
                     {}};
  anew.hard.voted_for = raft::forgotten_vote;
  known = std::move(anew);
  return true;
}

bool own_group_records::leaves_founding_to_catalog() const {
  return !node_.options.join_at.empty() || peers_.past->replaces()
         || node_.catalog_facts.mark() != 0;
}

persistence::group_descriptor own_group_records::describe_new(const std::string& name) const {
  uint64_t generation = 1;
  for (auto& gone : stored_.recovery.tombstones)
    if (gone.name == name)
      generation = std::max(generation, gone.generation + 1);
  const auto is_used = [&](const persistence::group_tombstone& x) {
    return x.group == hash_group(name, generation); // The name of some can't be read any more.
  };
  while (
    std::any_of(stored_.recovery.tombstones.begin(), stored_.recovery.tombstones.end(), is_used))
    ++generation;
  auto members =
    leaves_founding_to_catalog()
      ? membership::configuration{}
      : members_of_new_group(peers_.registry->founding(), node_.options, stored_.recovery.groups);
  if (!members.voters.empty())
    warn_of_founders(name, members.voters);
  return {hash_group(name, generation), generation, name,
          replica_uid{stored_.recovery.boot.value()}, std::move(members)};
}

/// All nodes must begin a group alike, and the founders are all that they agree on for sure. Where
/// most of those are gone nobody would lead it, and nobody would know why.
void own_group_records::warn_of_founders(const std::string& name,
                                         const std::set<node_id>& founders) const {
  const auto was_changed = [&](const persistence::recovered_group& x) {
    return !x.damaged && !x.latest_members().voters.empty()
           && x.latest_members().voters != founders;
  };
  const auto other =
    std::find_if(stored_.recovery.groups.begin(), stored_.recovery.groups.end(), was_changed);
  if (other != stored_.recovery.groups.end())
    node_.log().warning("group=" + name + " event=begins_with_founders members="
                        + membership::founded_by(founders).members + " voters_of_"
                        + other->descriptor.name + "="
                        + membership::founded_by(other->latest_members().voters).members
                        + " action=\"a new group begins with the cluster's founders: change "
                          "its members as you changed the other group's\"");
}

} // namespace caucus
