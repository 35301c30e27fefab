#pragma once

#include "actors/cluster/common/cluster_context.hpp"
#include "actors/cluster/health/health_page.hpp"

namespace caucus::cluster {

// What this node reports about itself and its replicas. Thread-safe.

/// The node's facts, and the first of the replicas that have changed behind `after`.
health_page read_own_health(const cluster_context& context, replica_table::position after);

/// Reports a placed replica that is on the disk, and waits to be opened.
void report_stored_replica(report_context& reports, const persistence::recovered_group& stored);

/// Notices a disk that is too full for snapshots and the database, and that it has room again.
class file_room_watch {
public:
  /// Looks at most once a second. May block.
  void look(const cluster_context& context, int64_t now_ns);

private:
  int64_t next_look_ns_ = 0;
  bool has_warned_ = false;
  bool was_memory_full_ = false;
};

} // namespace caucus::cluster
