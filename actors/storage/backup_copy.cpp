#include "actors/storage/backup_reader.hpp"
#include "actors/storage/spilling_sink.hpp"

namespace caucus {

result<copied_backup> copy_backup(persistence::directory& dir, persistence::snapshot_reader& backup,
                                  cluster_id cluster, const persistence::group_descriptor& replica,
                                  const membership::configuration& members, int64_t stamp_min_ns) {
  auto header = backup.header();
  header.cluster = cluster;
  header.group = replica.group;
  header.group_name = replica.name;
  header.wall_ns = std::max(header.wall_ns, stamp_min_ns);
  const auto last = header.at.last;
  // As if the last entry had brought them: a configuration of its own, not one that the old members
  // had a number for.
  header.at.members = {last.index, std::make_shared<const membership::configuration>(members)};
  spilling_sink into{dir, header};
  for (;;) {
    auto part = backup.next();
    if (!part)
      return std::move(part).reason();
    if (part->empty())
      break;
    if (auto done = into.write(*part); !done)
      return std::move(done).reason();
  }
  auto snapshot = into.finish();
  if (!snapshot)
    return std::move(snapshot).reason();
  copied_backup copied{*std::move(snapshot), {}};
  copied.batch.snapshot = last;
  copied.batch.hard = raft::hard_state{last.term, {}, last.index};
  return copied;
}

} // namespace caucus
