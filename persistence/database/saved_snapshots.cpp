#include "persistence/database/saved_snapshots.hpp"

#include "persistence/snapshots/snapshot_writer.hpp"

namespace caucus::persistence {

kept_snapshot snapshot_of(const saved_state& state, const recovered_group& log) {
  membership::numbered_configuration members{
    log.begins_after.members.id, std::make_shared<const membership::configuration>(log.members())};
  for (const auto& later : log.configurations)
    if (later.id <= state.last.index)
      members = later;
  return {.at = {state.last, std::move(members)}, .wall_ns = state.wall_ns, .is_in_database = true};
}

result<void> write_snapshot_file(const saved_state& state, const recovered_group& log,
                                 cluster_id cluster, directory& into, std::string name) {
  const auto at = snapshot_of(state, log).at;
  if (at.members.members->voters.empty() || at.members.id > at.last.index)
    return error{errc::not_found, "the log doesn't know the group's members"};
  auto file = snapshot_writer::create(into, {.cluster = cluster,
                                             .group = log.descriptor.group,
                                             .uid = snapshot_uid{state.summary.digest | 1},
                                             .at = at,
                                             .wall_ns = state.wall_ns,
                                             .group_name = log.descriptor.name});
  if (!file)
    return file.reason();
  if (!name.empty())
    file->set_final_name(std::move(name));
  if (auto written = state.write([&](auto bytes) { return file->write(bytes); }); !written)
    return written;
  const auto finished = file->finish();
  return finished ? result<void>{} : finished.reason();
}

} // namespace caucus::persistence
