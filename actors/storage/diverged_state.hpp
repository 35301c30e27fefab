#pragma once

#include "actors/interfaces/machine_image.hpp"
#include "persistence/snapshots/snapshot_writer.hpp"

namespace caucus {

/// The file with the first state of this group that was replaced because it differed.
inline std::string diverged_file_name(group_id group) {
  return "diverged-" + std::to_string(group.value()) + ".backup";
}

/// Writes a state that is about to be replaced as a backup. If the group has such a file already,
/// the name gets the prefix `last-`, so a handler that keeps diverging can't fill the disk.
result<void> write_diverged_state(persistence::directory& into,
                                  const persistence::snapshot_header& header,
                                  const machine_image& image,
                                  const std::function<void(uint64_t)>& keep_pace);

} // namespace caucus
