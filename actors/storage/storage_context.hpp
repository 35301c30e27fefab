#pragma once

#include "actors/interfaces/storage_interfaces.hpp"
#include "actors/storage/snapshot_transfers.hpp"
#include "actors/storage/storage_room.hpp"

namespace caucus {

namespace outcomes {
class crash_file;
}
namespace persistence {
class origin_file;
class saved_states;
} // namespace persistence
class progress_file;
class snapshot_store;
namespace skips {
class skip_registry;
}

/// The actors that use the node's disk, and what they report about it.
struct storage_context {
  wal_writer_actor wal;
  log_reader_actor reader;
  snapshotter_actor snapshots;
  std::shared_ptr<const snapshot_store> store;
  std::shared_ptr<persistence::saved_states> states;
  std::shared_ptr<progress_file> progress;
  std::shared_ptr<outcomes::crash_file> crashes;    ///< Null in a simulation.
  std::shared_ptr<persistence::origin_file> origin; ///< Null in a simulation.
  std::shared_ptr<caucus::skips::skip_registry> skips;
  storage_room room;
  snapshot_transfers transfers;
};

using storage_context_ptr = std::shared_ptr<storage_context>;

} // namespace caucus
