#include "actors/node/deleted_states.hpp"

#include "persistence/database/table_copies.hpp"
#include "persistence/disk/scratch_files.hpp"

namespace caucus {

namespace {

/// The database reports each failed write as a lack of room, so that it can be repeated. The
/// directory may instead be gone, or read-only.
error real_cause(const error& reported, persistence::directory& dir) {
  if (reported.code != errc::no_space)
    return reported;
  const auto made = persistence::make_scratch_file(dir);
  return made ? reported : made.reason();
}

} // namespace

result<void> copy_deleted_states(persistence::database& tables, persistence::directory& dir,
                                 const node_context& node) {
  constexpr std::chrono::seconds pause{3}; // A copy that has failed frees its room meanwhile.
  constexpr int failures_max = 3;
  if (!tables.has_deleted_files())
    return {};
  node.log().warning(R"(event=database_deleted action="let the node copy its states")");
  for (int failures = 0, waits = 0;;) {
    const auto copied = copy_failed_tables(tables);
    tables.look_for_deleted_files(); // The copy may have been deleted too.
    if (!tables.has_deleted_files() && copied) {
      node.log().info("event=states_copied");
      return {};
    }
    const auto why = copied ? error{errc::io_failed, "its files are deleted again and again"}
                            : real_cause(copied.reason(), dir);
    if (why.code == errc::no_space && node.environment->pause) {
      if (++waits == 2)
        node.log().error(R"(event=no_room_for_copy action="make room on the disk; a kill loses )"
                         R"(this node's states")");
      node.environment->pause(pause);
    } else if (++failures == failures_max) {
      node.log().error("event=states_not_copied reason=\"" + why.what
                       + R"(" action="stop no other node until this one has got them back")");
      return error{errc::io_failed, "the deleted database can't be copied: " + why.what};
    }
  }
}

} // namespace caucus
