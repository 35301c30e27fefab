#pragma once

#include "actors/context/node_context.hpp"
#include "actors/interfaces/storage_interfaces.hpp"
#include "actors/workers/on_worker.hpp"
#include "persistence/log/log_reader.hpp"

namespace caucus {

/// Reads entries that left memory, for peers that lag and machines that start. Runs on a thread of
/// its own because reads block. Replicas ask for one stretch a target at a time, which bounds its
/// work.
class log_fetcher final : public on_worker<log_reader_actor::base> {
public:
  log_fetcher(caf::actor_config& cfg, spelling::run_queue* home,
              std::shared_ptr<persistence::log_reader> log, node_context_ptr node);

  behavior_type make_behavior() override;
  const char* name() const override { return "log_reader"; }

private:
  /// Counts a failure; true once the group can't have from this disk what it wrote there.
  bool gives_up(group_id group, const error& reason);

  std::shared_ptr<persistence::log_reader> log_;
  node_context_ptr node_;
  std::map<group_id, uint32_t> failures_; ///< Of the disk, one after the other.
};

} // namespace caucus
