#pragma once

#include "actors/interfaces/interfaces.hpp"
#include "persistence/disk/file.hpp"
#include "persistence/log/log_usage.hpp"
#include "persistence/log/wal_recovery.hpp"
#include "persistence/records/carried.hpp"

namespace caucus {

// What the actors of a node's storage are told: the collector, the log's writer and reader, the
// snapshotter.

// -- to the GC
// ------------------------------------------------------------------------------

/// How much of the log is needed.
struct gc_usage {
  persistence::log_usage usage;
  /// Who has entries in the oldest segment, the largest first; only while the disk is full.
  std::vector<persistence::log_usage::holder> holders;
};
/// A step of collecting is written.
struct gc_carried {
  uint64_t bytes = 0;   ///< That it wrote again.
  uint64_t removed = 0; ///< The segment that has gone, durably; 0: none.
  /// Its blocks, if they are still to be given back. Shared because CAF wants messages to be
  /// copyable.
  std::shared_ptr<persistence::file> file;
  /// Who has entries in the oldest segment, the largest first; only before the first step there.
  std::vector<persistence::log_usage::holder> holders;
};
/// INTERNAL: time to look at the log's size, or for the next step.
struct gc_look {};

using gc_actor = one_way_actor<gc_look, gc_usage, gc_carried>;

// -- to the WAL writer
// ------------------------------------------------------------------------------

/// One replica's batch; answered with group_persisted after the sync that covers it.
struct wal_append {
  group_id group;
  raft::persist_batch batch;
  replica_actor replica;
  std::optional<persistence::kept_snapshot> installed{}; ///< What `batch.snapshot` names.
};
/// What the replicas of a worker have appended in one turn. Answered with one dispatch_persisted
/// after the sync that covers it.
struct wal_append_all {
  std::vector<wal_append> all;
  persisted_address dispatcher;
};
/// A group's birth. Written before whatever the same sender appends later.
struct wal_describe {
  persistence::group_descriptor group;
  bool changes_members = false; ///< The group is there, with an empty log and other first members.
};
/// A snapshot that a group has made is durable, a small one once this is; answered with
/// group_marked. Written before whatever the same sender appends later.
struct wal_mark {
  group_id group;
  persistence::snapshot_mark mark;
  replica_actor replica;
};
/// A peer's directory (0: it is forgotten), and the founding of its cluster unless that is known or
/// none; `done` runs on the writer once both are durable. Of this node itself: which directory its
/// own one replaces. Of node 0: the feature level in force.
struct wal_pin_peer {
  persistence::peer_identity peer;
  membership::founding founding;
  std::function<void()> done;
};
/// A replica has ended, and appends nothing more. `done` runs on the writer once all is durable,
/// with what the log has of the group then (`wal::recall`).
struct wal_release {
  enum class fate : uint8_t {
    kept,
    emptied, ///< `group` takes its place. Unlike a deleted one, it can come back to this node.
    deleted,
  };
  persistence::group_descriptor group;
  fate becomes = fate::kept;
  std::function<void(persistence::recovered_group)> done;
};
/// Answered with gc_usage.
struct wal_usage {
  gc_actor asker;
};
/// One step of collecting the oldest segment: writes again what was read there, or, if that is
/// nothing, what else it has, about `bytes_max` of it, or lets it go. Answered with gc_carried once
/// that is written, and durable if it was nothing that was read: then nothing is left to be.
struct wal_collect {
  std::optional<persistence::carried> content;
  size_t bytes_max = 0;
  gc_actor asker;
};
/// INTERNAL: writes and syncs what has been staged.
struct wal_flush {};
/// INTERNAL: time to see whether the disk has room again.
struct wal_reserve {};
/// INTERNAL: time to see whether the log is still there.
struct wal_confirm {};
/// Writes and syncs what is staged, then ends the writer.
struct wal_close {};

using wal_writer_actor =
  one_way_actor<wal_append_all, wal_append, wal_describe, wal_mark, wal_pin_peer, wal_release,
                wal_usage, wal_collect, wal_flush, wal_reserve, wal_confirm, wal_close>;

// -- to the log reader
// ------------------------------------------------------------------------------

/// Entries that left a replica's memory; answered with group_log_read.
struct log_read_request {
  group_id group;
  raft::log_read read;
  replica_actor replica;
};

using log_reader_actor = one_way_actor<log_read_request>;

// -- to the snapshotter
// ------------------------------------------------------------------------------

/// Makes a snapshot; answered with group_snapshot_made.
struct snapshot_make {
  snapshot_plan plan;
  replica_actor replica;
};
/// Makes the states in the database durable. Each such flush costs a file, so those that can wait
/// share one.
struct snapshot_sync {
  bool can_wait = false;
};
/// Sends one to a peer, unless one is on its way there; answered with group_snapshot_sent.
struct snapshot_send {
  snapshot_group group;
  node_id to;
  persistence::kept_snapshot what;
  replica_actor replica;
};
/// Reads a part of a snapshot's file for a client; `known` if the group still has it.
struct snapshot_read {
  snapshot_group group;
  read_snapshot what;
  std::optional<persistence::kept_snapshot> known;
  std::shared_ptr<caller> who; ///< Shared because CAF wants messages to be copyable.
};
/// The group's snapshot that ends here isn't needed any more: its file goes.
struct snapshot_forget {
  group_id group;
  raft::entry_id last;
  /// If not 0, so many of the newest files up to this one stay, and the older ones go.
  size_t spare_files = 0;
};
/// None of the group's snapshots is.
struct snapshot_forget_all {
  group_id group;
};
/// One message of a peer. `credit` is given back when it is done.
struct snapshot_bulk {
  node_id from;
  transport::bulk_message message;
  std::shared_ptr<void> credit;
};
/// The peer's bulk connection has room again.
struct snapshot_peer_ready {
  node_id peer;
};
/// The peer's bulk connection is gone.
struct snapshot_peer_down {
  node_id peer;
  error reason;
};
/// INTERNAL: the rate limit allows more.
struct snapshot_go_on {};
/// INTERNAL: time to look for what nobody reads or sends any more.
struct snapshot_drop_unused {};

using snapshotter_actor =
  one_way_actor<snapshot_make, snapshot_sync, snapshot_send, snapshot_read, snapshot_forget,
                snapshot_forget_all, snapshot_bulk, snapshot_peer_ready, snapshot_peer_down,
                snapshot_go_on, snapshot_drop_unused>;

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_storage, 450)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_append)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_append_all)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_describe)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_mark)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_pin_peer)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::gc_usage)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::gc_carried)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::gc_look)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_usage)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_collect)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_flush)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_reserve)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_confirm)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_close)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::log_read_request)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_make)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_sync)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_send)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_read)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_forget)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_bulk)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_peer_ready)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_peer_down)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_go_on)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_drop_unused)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::wal_release)
CAUCUS_LOCAL_MESSAGE(caucus_storage, caucus::snapshot_forget_all)
CAUCUS_END_LOCAL_MESSAGES(caucus_storage)
