#include "apps/caucus/recovery/stopped_nodes.hpp"

#include "actors/node/startup/lone_survivor.hpp"
#include "apps/wal/opened_log.hpp"
#include "base/generation.hpp"
#include "persistence/log/segment_catalog.hpp"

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

/// Nobody's log at all is no survivor's.
result<wal_identity> owner_of(directory& dir) {
  const auto self = identity_of(dir);
  if (self.node != node_id{})
    return self;
  return error{errc::not_found,
               "there is no log in " + dir.path() + "; name the node's data directory"};
}

/// What root writes, the node's own user couldn't open.
result<void> become_owner_of(const std::string& path) {
  struct stat found {};
  if (::geteuid() != 0 || ::stat(path.c_str(), &found) != 0 || found.st_uid == 0)
    return {};
  if (::setegid(found.st_gid) == 0 && ::seteuid(found.st_uid) == 0)
    return {};
  return error{errc::invalid_argument, "run this as the user to whom " + path + " belongs, number "
                                         + std::to_string(found.st_uid)};
}

/// The node's address by any group's members: others reach it there later.
caucus::membership::configuration alone(node_id self, const wal_recovery& found) {
  caucus::membership::configuration members;
  members.voters = {self};
  for (const auto& group : found.groups) {
    const auto& known = group.latest_members().addresses;
    if (const auto own = known.find(self); own != known.end())
      members.addresses.insert(*own);
  }
  return members;
}

result<void> check(const wal_recovery& found, node_id self, const std::string& path) {
  if (!caucus::has_group_to_go_on(found))
    return error{errc::not_found, "no group in " + path + " can go on"};
  const bool is_alone = std::all_of(found.groups.begin(), found.groups.end(), [&](const auto& x) {
    return !caucus::can_go_on(x) || x.latest_members().members() == std::vector{self};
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
  const auto self = owner_of(**dir);
  if (!self)
    return self.reason();
  const auto found = caucus::wal_tool::recover(**dir, std::make_shared<log_index>());
  if (!found)
    return found.reason();
  survivor told{.node = self->node.value(), .place = path};
  for (const auto& x : found->recovery.groups) {
    const auto generation = x.descriptor.generation;
    if (caucus::is_directory(generation)
        || (caucus::is_placed(generation) && !x.damaged && !caucus::can_go_on(x)))
      continue; // No group of the program's, or one that has moved away.
    const auto& name = x.descriptor.name;
    const auto last = x.last_entry();
    told.groups.emplace(
      name.empty() ? caucus::wal_tool::to_hex(x.descriptor.group.value()) : name,
      survivor::replica{
        .last = last.index.value(),
        .last_term = last.term.value(),
        .committed = x.hard.commit.value(),
        .is_usable = caucus::can_go_on(x),
        .members = std::make_shared<const caucus::membership::configuration>(x.latest_members())});
  }
  return told;
}

result<void> make_alone(const std::string& path) {
  if (auto done = become_owner_of(path); !done)
    return done;
  auto dir = open_posix_directory(path);
  if (!dir)
    return std::move(dir).reason();
  const auto self = owner_of(**dir);
  if (!self)
    return self.reason();
  auto opened = wal::open(**dir, *self, {}, {}, [&](const wal_recovery& found) {
    return check(found, self->node, path);
  });
  if (!opened)
    return std::move(opened).reason();
  caucus::null_logger unheard; // What can't go on was told before.
  return caucus::go_on_alone(*opened, alone(self->node, opened->recovery), unheard);
}

} // namespace caucus_tool
