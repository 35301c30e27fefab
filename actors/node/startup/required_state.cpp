#include "actors/node/startup/required_state.hpp"
#include "base/generation.hpp"
#include "persistence/database/generation_folder.hpp"
#include "persistence/log/has_log.hpp"
#include "persistence/snapshots/snapshot_name.hpp"

#include <algorithm>

namespace caucus {

std::string describe_state(const persistence::wal_recovery& found) {
  std::string groups;
  for (const auto& x : found.groups)
    if (!is_catalog(x.descriptor.generation) && groups.size() < 200)
      groups += (groups.empty() ? "" : ", ") + x.descriptor.name;
  return groups.empty() ? "a node's state" : "the group " + groups;
}

result<void> check_required_state(const persistence::wal_recovery& found,
                                  const node_options& options, const std::string& path) {
  if (options.require_state && !has_state(found))
    return no_state_there(path);
  if (options.require_empty && has_state(found))
    return error{errc::already_exists,
                 "directory " + path + " isn't empty, it holds " + describe_state(found)
                   + ": start without --require-empty to continue with that, or name an empty "
                     "directory"};
  return {};
}

result<void> check_log_is_there(persistence::directory& dir) {
  const auto names = dir.list();
  if (!names)
    return names.reason();
  const auto has_states = [](const std::string& name) {
    return persistence::parse_snapshot_name(name)
           || (name.ends_with(".sst") && persistence::generation_of_file(name));
  };
  if (std::ranges::any_of(*names, persistence::is_part_of_log)
      || std::ranges::none_of(*names, has_states))
    return {};
  return error{errc::wal_corrupt,
               "directory " + dir.path()
                 + " has states (db-* or snap-*), but no log: put back wal-* and last-segment. To "
                   "begin with nothing, move the directory away, and keep it"};
}

error no_state_there(const std::string& directory) {
  return {errc::not_found,
          "directory " + directory
            + " has no state of a node, which --require-state demands: is it the right directory, "
              "and is its volume mounted? Start without --require-state only if the node is to "
              "begin with nothing"};
}

} // namespace caucus
