#include "actors/node/startup/lone_survivor.hpp"

#include "actors/storage/forced_configuration.hpp"
#include "base/generation.hpp"
#include "base/rng.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>
#include <charconv>

namespace caucus {

namespace {

using persistence::recovered_group;

/// What the founding says that a cluster began with. On disk: later starts look for it.
constexpr std::string_view own_state_words = "its own state (start ";

} // namespace

bool can_go_on(const recovered_group& x) {
  return !x.damaged && !x.latest_members().voters.empty();
}

bool has_group_to_go_on(const persistence::wal_recovery& found) {
  return std::any_of(found.groups.begin(), found.groups.end(), [](const auto& x) {
    // A node that has lost its disk knows the members from its options, but has an empty log.
    return can_go_on(x) && x.last && !is_directory(x.descriptor.generation);
  });
}

uint64_t start_that_forced(const membership::founding& found, node_id self) {
  const auto own = std::to_string(self.value()) + " from " + std::string{own_state_words};
  uint64_t start = 0;
  if (found.members.starts_with(own))
    std::from_chars(found.members.data() + own.size(), found.members.data() + found.members.size(),
                    start);
  return start;
}

result<void> go_on_alone(persistence::opened_wal& node, const membership::configuration& alone,
                         logger& log) {
  auto& into = *node.log;
  const auto& found = node.recovery;
  const auto boot = found.boot.value();
  const auto founding = membership::founded_by(
    alone.voters, {rng::mix(found.directory.value()) ^ rng::mix(boot),
                   std::string{own_state_words} + std::to_string(boot) + ")"});
  into.add(founding);
  // Nodes with these ids, wiped, may join the new cluster.
  for (const auto& peer : found.peers)
    into.add_forgotten(peer.node);
  for (const auto& group : found.groups) {
    if (is_placed(group.descriptor.generation) && !group.descriptor.uid)
      continue; // It has moved away.
    if (is_directory(group.descriptor.generation)
        && (!can_go_on(group) || group.hard.voted_for == raft::forgotten_vote)) {
      into.add_deleted(group.descriptor.group); // The new cluster founds another one.
      continue;
    }
    if (!can_go_on(group)) {
      log.warning("event=group_not_forced group=" + group.descriptor.name + " reason=\""
                  + (group.damaged ? to_string(*group.damaged) : "this node has no data of it")
                  + "\"");
      continue;
    }
    const auto batch = forced_configuration(group, alone, group.hard.term + 1);
    into.add_new_beginning(group.descriptor.group, alone);
    into.add(group.descriptor.group, batch);
    if (!is_directory(group.descriptor.generation))
      log.warning("event=cluster_forced group=" + group.descriptor.name + " founders=\""
                  + founding.members + "\" last=" + std::to_string(group.last.value())
                  + " known_committed=" + std::to_string(group.hard.commit.value()));
  }
  return into.commit(true);
}

} // namespace caucus
