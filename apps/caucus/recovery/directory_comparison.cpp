#include "apps/caucus/recovery/directory_comparison.hpp"

#include "actors/cluster/catalog/logged_commands.hpp"
#include "actors/node/startup/lone_survivor.hpp"
#include "actors/peers/storage_version.hpp"
#include "apps/wal/opened_log.hpp"
#include "base/generation.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/log/missing_tail.hpp"
#include "persistence/records/compressed_command.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>

namespace caucus_tool {

using caucus::directory_id;
using caucus::node_id;
using namespace caucus::persistence;

namespace {

/// The directory that `node` knows of `peer`, or 0. Of itself, it knows the one that it replaced.
directory_id known_directory(const stopped_node& node, node_id peer) {
  const auto found = std::ranges::find(node.log.peers, peer, &peer_identity::node);
  return found == node.log.peers.end() ? directory_id{} : found->directory;
}

/// Includes the flags of storage_version.hpp.
uint64_t storage_version_of(const stopped_node& node) {
  return known_directory(node, caucus::storage_version_key).value();
}

/// Of two directories of one node, the one that has run later has the greater value.
auto progress_of(const stopped_node& node) {
  uint64_t entries = 0;
  for (const auto& group : node.log.groups)
    entries += group.last.value();
  return std::tuple{storage_version_of(node) % caucus::second_cluster_flag, node.log.boot, entries};
}

/// The highest version of each directory that the entries of any catalog tell of.
std::map<directory_id, uint64_t> find_announced_versions(const std::vector<stopped_node>& nodes) {
  std::map<directory_id, uint64_t> versions;
  const auto take = [&](const std::vector<caucus::raft::entry_ptr>& entries) {
    for (const auto& entry : entries)
      if (const auto payload = original_payload(entry->body))
        if (const auto told = caucus::cluster::decode_announcement(payload->span()))
          versions[told->directory] = std::max(versions[told->directory], told->version);
    return caucus::result<void>{};
  };
  for (const auto& node : nodes)
    for (const auto& group : node.log.groups)
      if (caucus::is_catalog(group.descriptor.generation) && !group.damaged)
        // The log was read a moment ago. If it fails now, so does a recovery that needs it.
        static_cast<void>(node.read_entries(group.descriptor.group, group.begins_after.last.index,
                                            group.last, take));
  return versions;
}

/// What the directory `other` shows about `node`. Of two equal copies, the first one counts.
outdated_reason judge_by(const stopped_node& node, const stopped_node& other) {
  const auto self = node.identity.node;
  const auto own = node.log.directory;
  const auto predecessor = known_directory(node, self);
  if (other.log.founding.id != node.log.founding.id)
    return outdated_reason::none; // Its ids mean other nodes.
  if (other.identity.node != self) {
    const auto known = known_directory(other, self);
    const bool is_other = known && known != own && known != predecessor;
    return is_other ? outdated_reason::replaced : outdated_reason::none;
  }
  const bool is_behind =
    std::pair{progress_of(node), &other} < std::pair{progress_of(other), &node};
  if (other.log.directory == own)
    return is_behind ? outdated_reason::old_copy : outdated_reason::none;
  const bool is_replaced =
    known_directory(other, self) == own || (is_behind && predecessor != other.log.directory);
  return is_replaced ? outdated_reason::replaced : outdated_reason::none;
}

outdated_reason find_outdated_reason(const stopped_node& node,
                                     const std::vector<stopped_node>& nodes,
                                     const std::map<directory_id, uint64_t>& announced) {
  const auto version = storage_version_of(node);
  const auto known = announced.find(node.log.directory);
  if ((version & caucus::old_copy_flag) != 0
      || (known != announced.end() && known->second > version))
    return outdated_reason::old_copy;
  for (const auto& other : nodes)
    if (const auto reason = judge_by(node, other); reason != outdated_reason::none)
      return reason;
  return outdated_reason::none;
}

/// Finds a directory whose snapshot and entries reach the beginning of the log of `stateless`.
std::optional<size_t> find_state_donor(const recovered_group& stateless,
                                       const std::vector<stopped_node>& nodes) {
  for (size_t index = 0; index < nodes.size(); ++index) {
    const auto* group = nodes[index].find(stateless.descriptor.group);
    if (group == nullptr || !caucus::can_go_on(*group))
      continue;
    const auto* snapshot = nodes[index].find_sound_snapshot(*group);
    const auto state = snapshot != nullptr ? snapshot->at.last : caucus::raft::entry_id{};
    const auto begin = stateless.begins_after.last;
    if (state.index >= group->begins_after.last.index
        && (state.index >= begin.index ? leads_to_log(stateless, state)
                                       : leads_to_log(*group, begin)))
      return index;
  }
  return std::nullopt;
}

survivor::replica describe_replica(const stopped_node& node, const recovered_group& group,
                                   const std::vector<stopped_node>& nodes) {
  const auto last = group.last_entry();
  const bool lacks_state = node.snapshots.lost.contains(group.descriptor.name);
  return {.last = last.index.value(),
          .last_term = last.term.value(),
          .committed = group.hard.commit.value(),
          .has_sound_log = caucus::can_go_on(group),
          .lacks_state = lacks_state,
          .has_vote = group.hard.voted_for != caucus::raft::forgotten_vote,
          .members =
            std::make_shared<const caucus::membership::configuration>(group.latest_members()),
          .term = group.hard.term.value(),
          .state_donor = lacks_state ? find_state_donor(group, nodes) : std::nullopt};
}

/// If the record that created a group is damaged, only another directory can tell its name.
const group_descriptor& identify(const recovered_group& group,
                                 const std::vector<stopped_node>& nodes) {
  if (group.descriptor.name.empty())
    for (const auto& other : nodes)
      if (const auto* same = other.find(group.descriptor.group);
          same != nullptr && !same->descriptor.name.empty())
        return same->descriptor;
  return group.descriptor;
}

void add_replicas(const stopped_node& node, const std::vector<stopped_node>& nodes,
                  survivor& into) {
  const auto note_generation = [&](const std::string& name, uint64_t generation) {
    into.generations_min[name] = std::max(into.generations_min[name], generation);
  };
  for (const auto& group : node.log.groups) {
    const auto& described = identify(group, nodes);
    auto found = describe_replica(node, group, nodes);
    found.generation = caucus::revision_of(described.generation);
    if (caucus::is_managed(described.generation))
      into.catalog_marks.insert(caucus::directory_mark_of(described.generation));
    if (caucus::is_catalog(described.generation)) {
      into.catalog = found;
    } else if (caucus::is_placed(described.generation) && !group.damaged && !found.has_sound_log) {
      note_generation(described.name, found.generation); // It has moved to other nodes.
    } else {
      const auto key =
        described.name.empty() ? caucus::wal_tool::to_hex(described.group.value()) : described.name;
      if (auto& kept = into.groups.try_emplace(key, found).first->second;
          kept.is_before(found.generation))
        kept = found;
    }
  }
  // The revisions of an earlier catalog say nothing about the groups of this one.
  for (const auto& [group, generation, name] : node.deleted_groups)
    if (!caucus::is_managed(generation)
        || into.catalog_marks.contains(caucus::directory_mark_of(generation)))
      note_generation(name, caucus::revision_of(generation) + 1);
}

} // namespace

std::vector<survivor> describe_survivors(const std::vector<stopped_node>& nodes) {
  const auto announced = find_announced_versions(nodes);
  std::vector<survivor> survivors;
  for (const auto& node : nodes) {
    const auto founding = node.log.founding.id.value();
    // Clusters of different names have the same founding if their founders have the same ids.
    survivor found{.node = node.identity.node.value(),
                   .location = node.path,
                   .founding = founding == 0 ? 0 : founding ^ node.identity.cluster.value(),
                   .outdated = find_outdated_reason(node, nodes, announced)};
    if (const auto whole =
          check_no_missing_tail(*node.files, node.log, node.identity.node, node.saved_ends);
        !whole)
      found.problem = whole.reason().what;
    add_replicas(node, nodes, found);
    survivors.push_back(std::move(found));
  }
  return survivors;
}

} // namespace caucus_tool
