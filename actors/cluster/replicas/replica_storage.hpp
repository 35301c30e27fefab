#pragma once

#include "actors/cluster/common/cluster_context.hpp"
#include "actors/cluster/rules/term_epoch.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"

namespace caucus::cluster {

/// Changes what the log has of a replica that the cluster manages. Each change ends with a
/// `replica_stored` message to `receiver`, once it is durable.
struct replica_storage {
  cluster_context& context;
  caf::actor receiver;

  /// Closes the replica if it is open, and then keeps, empties or deletes its data.
  void release(const persistence::group_descriptor& emptied, bool is_open,
               wal_release::fate fate) const;
  /// Appends the configuration `members` to a closed replica's log, and behind it `command` unless
  /// that is empty. Their term begins a new epoch.
  void force(const persistence::recovered_group& stored, const membership::configuration& members,
             const shared_bytes& command = {}) const;
  /// Creates a replica with the state of a backup, and with this node as its only voter. Blocks.
  [[nodiscard]] result<void> import(const persistence::group_descriptor& created,
                                    const std::string& file) const;

  /// Completes a `replica_stored` message. Blocks: it reads the replica's log.
  void complete(replica_stored& x) const;
  /// This node as the only voter.
  [[nodiscard]] membership::configuration alone() const;
};

/// Whether the replica has failed on meeting the leader of a recovered group. Then its log has
/// entries that the survivor lacked.
inline bool is_diverged(const group_gauge& x) {
  return x.has_failed && epoch_of(x.term) > epoch_of(x.last_term);
}

/// A backup that was uploaded to the data directory, checked to its end. Blocks.
result<persistence::snapshot_reader> open_upload(const snapshot_store& store,
                                                 const std::string& file);

} // namespace caucus::cluster
