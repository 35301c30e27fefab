#pragma once

#include "actors/interfaces/machine_image.hpp"
#include "persistence/records/kept_snapshot.hpp"
#include "raft/snapshot_boundary.hpp"

#include <memory>
#include <string>

namespace caucus {

/// The group that a snapshot belongs to.
struct snapshot_group {
  group_id id;
  std::string name;
};

/// The state of a machine that is to be written as a snapshot.
struct snapshot_plan {
  snapshot_group group;
  raft::snapshot_boundary at;
  int64_t wall_ns = 0; ///< Of the last entry.
  std::shared_ptr<const machine_image> image;
  bool is_set_aside = false; ///< It becomes a backup file, which the node never loads.
  /// The state's size, if the database has it. That must become durable, and `image` may be null.
  std::optional<uint64_t> saved_bytes{};
  bool must_be_file = false; ///< However small it is.
};

struct made_snapshot {
  persistence::kept_snapshot snapshot;
  uint64_t bytes = 0; ///< Of its content.
};

} // namespace caucus
