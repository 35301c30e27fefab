#include "apps/caucus/recovery/stopped_nodes.hpp"

#include "actors/node/startup/lone_survivor.hpp"
#include "apps/wal/opened_log.hpp"
#include "apps/wal/snapshot_files.hpp"
#include "base/generation.hpp"
#include "persistence/log/missing_tail.hpp"
#include "persistence/log/segment_catalog.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>
#include <sys/stat.h>
#include <unistd.h>

namespace caucus_tool {

using caucus::errc;
using caucus::error;
using caucus::node_id;
using caucus::result;
using namespace caucus::persistence;

namespace {

/// Returns the identity of the node that wrote the log. Fails if the directory has no log.
result<wal_identity> read_log_owner(directory& dir) {
  const auto self = identity_of(dir);
  if (self.node != node_id{})
    return self;
  return error{errc::not_found,
               "there is no log in " + dir.path() + "; name the node's data directory"};
}

/// If run as root, switches to the user who owns `path`. Otherwise the node couldn't open the files
/// that we write.
result<void> become_owner_of(const std::string& path) {
  struct stat info {};
  if (::geteuid() != 0 || ::stat(path.c_str(), &info) != 0 || info.st_uid == 0)
    return {};
  if (::setegid(info.st_gid) == 0 && ::seteuid(info.st_uid) == 0)
    return {};
  return error{errc::invalid_argument, "run this as the user to whom " + path + " belongs, number "
                                         + std::to_string(info.st_uid)};
}

/// A configuration with `self` as the only voter. It keeps the node's address from any group that
/// has it, so that nodes that are added later can reach this one.
caucus::membership::configuration single_voter_configuration(node_id self,
                                                             const wal_recovery& recovered) {
  caucus::membership::configuration members;
  members.voters = {self};
  for (const auto& group : recovered.groups) {
    const auto& known = group.latest_members().addresses;
    if (const auto own_address = known.find(self); own_address != known.end())
      members.addresses.insert(*own_address);
  }
  return members;
}

result<void> check_recoverable(const wal_recovery& recovered, node_id self,
                               const std::string& path) {
  if (!caucus::has_group_to_go_on(recovered))
    return error{errc::not_found, "no group in " + path + " can go on"};
  const bool is_alone =
    std::all_of(recovered.groups.begin(), recovered.groups.end(), [&](const auto& group) {
      return !caucus::can_go_on(group) || group.latest_members().members() == std::vector{self};
    });
  if (is_alone)
    return error{errc::already_exists, "node " + std::to_string(self.value()) + " in " + path
                                         + " is the only member already: start it"};
  return {};
}

} // namespace

result<survivor> read_survivor(const std::string& path) {
  auto dir = open_posix_directory_to_read(path);
  if (!dir)
    return std::move(dir).reason();
  const auto self = read_log_owner(**dir);
  if (!self)
    return self.reason();
  const auto log_contents = caucus::wal_tool::recover(**dir, std::make_shared<log_index>());
  if (!log_contents)
    return log_contents.reason();
  survivor state{.node = self->node.value(),
                 .location = path,
                 .founding = log_contents->recovery.founding.id.value()};
  if (const auto whole = check_no_missing_tail(**dir, log_contents->recovery, self->node); !whole)
    state.problem = whole.reason().what;
  const auto snapshots = caucus::wal_tool::check_snapshots(**dir, log_contents->recovery);
  for (const auto& group : log_contents->recovery.groups) {
    const auto generation = group.descriptor.generation;
    if (caucus::is_catalog(generation)
        || (caucus::is_placed(generation) && !group.damaged && !caucus::can_go_on(group)))
      continue; // Skips the catalog, and groups that have moved to other nodes.
    const auto& name = group.descriptor.name;
    const auto last = group.last_entry();
    const survivor::replica found{
      .last = last.index.value(),
      .last_term = last.term.value(),
      .committed = group.hard.commit.value(),
      .has_sound_log = caucus::can_go_on(group),
      .lacks_state = snapshots.lost.contains(name),
      .has_vote = group.hard.voted_for != caucus::raft::forgotten_vote,
      .members = std::make_shared<const caucus::membership::configuration>(group.latest_members()),
      .generation = caucus::revision_of(generation)};
    const auto key = name.empty() ? caucus::wal_tool::to_hex(group.descriptor.group.value()) : name;
    if (auto& kept = state.groups.try_emplace(key, found).first->second;
        kept.is_superseded_by(found))
      kept = found;
  }
  return state;
}

result<void> make_sole_member(const std::string& path) {
  if (auto done = become_owner_of(path); !done)
    return done;
  auto dir = open_posix_directory(path);
  if (!dir)
    return std::move(dir).reason();
  const auto self = read_log_owner(**dir);
  if (!self)
    return self.reason();
  auto opened = wal::open(**dir, *self, {}, {}, [&](const wal_recovery& recovered) {
    if (auto whole = check_no_missing_tail(**dir, recovered, self->node); !whole)
      return whole;
    return check_recoverable(recovered, self->node, path);
  });
  if (!opened)
    return std::move(opened).reason();
  caucus::null_logger no_logging; // The groups that can't be recovered were reported with the plan.
  return caucus::go_on_alone(*opened, single_voter_configuration(self->node, opened->recovery),
                             no_logging);
}

} // namespace caucus_tool
