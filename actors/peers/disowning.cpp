#include "actors/peers/disowning.hpp"

#include <caf/send.hpp>

namespace caucus {

namespace {

void disown(const own_directory& own, uint64_t flagged_version, std::string why) {
  if (!own.past.disown(why))
    return;
  caf::anon_send(own.wal,
                 wal_pin_peer{{storage_version_key, directory_id{flagged_version}}, {}, [] {}});
  caf::anon_send(own.supervisor, node_wal_failed{{errc::identity_mismatch, std::move(why)}});
}

} // namespace

void own_directory::write_version(uint64_t version) const {
  past.unless_disowned([&] {
    caf::anon_send(
      wal, wal_pin_peer{{storage_version_key, directory_id{version}}, {}, [&known = past, version] {
                          known.set_storage_version(version);
                        }});
  });
}

bool own_directory::disown_if_old_copy(directory_id recorded, uint64_t recorded_version) const {
  const auto version = past.storage_version();
  const bool is_successor = recorded != past.own() && version == 0;
  if (is_successor || recorded_version <= version || recorded_version >= second_cluster_flag)
    return false;
  disown(*this, old_copy_flag | recorded_version,
         "this node's data directory is an old copy, or another one has taken its place. So it "
         "lacks votes and entries. Start "
         "the node again: it then catches up like a node with a new disk");
  return true;
}

void own_directory::disown_second_cluster(node_id peer) const {
  disown(*this, second_cluster_flag,
         "this node began a second cluster on an empty directory, but node "
           + std::to_string(peer.value())
           + " knows it as a member of an older one. Start the node again: if it has acknowledged "
             "no command, it rejoins by itself. Otherwise, "
           + ways_out_of_second_cluster());
}

std::string ways_out_of_second_cluster() {
  return "to rejoin the older cluster, move the data directory away and start with --join; to keep "
         "this data as a separate cluster, start once with --force-new-cluster and --members "
         "naming only this node";
}

} // namespace caucus
