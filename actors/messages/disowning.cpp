#include "actors/messages/disowning.hpp"

#include <caf/send.hpp>

namespace caucus {

namespace {

void disown(node_context& node, uint64_t flagged_version, std::string why) {
  if (!node.past->disown(why))
    return;
  caf::anon_send(node.wal,
                 wal_pin_peer{{storage_version_key, directory_id{flagged_version}}, {}, [] {}});
  caf::anon_send(node.supervisor, node_wal_failed{{errc::identity_mismatch, std::move(why)}});
}

} // namespace

void write_storage_version(node_context& node, uint64_t version) {
  node.past->unless_disowned([&] {
    caf::anon_send(node.wal,
                   wal_pin_peer{{storage_version_key, directory_id{version}}, {}, [&node, version] {
                                  node.past->set_storage_version(version);
                                }});
  });
}

bool disown_if_old_copy(node_context& node, directory_id recorded, uint64_t recorded_version) {
  const auto version = node.past->storage_version();
  const bool is_successor = recorded != node.past->own() && version == 0;
  if (is_successor || recorded_version <= version || recorded_version >= second_cluster_flag)
    return false;
  disown(node, old_copy_flag | recorded_version,
         "this node's data directory is an old copy, or another one has taken its place. So it "
         "lacks votes and entries. Start "
         "the node again: it then catches up like a node with a new disk");
  return true;
}

void disown_second_cluster(node_context& node, node_id peer) {
  disown(node, second_cluster_flag,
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
