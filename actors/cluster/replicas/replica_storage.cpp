#include "actors/cluster/replicas/replica_storage.hpp"

#include "actors/storage/backup_reader.hpp"
#include "actors/storage/forced_configuration.hpp"
#include "actors/storage/snapshot_store.hpp"
#include "persistence/log/recalled_entries.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

void replica_storage::release(const persistence::group_descriptor& emptied, bool is_open,
                              wal_release::fate fate) const {
  const wal_release request{emptied, fate,
                            [to = receiver, fate](persistence::recovered_group left) {
                              caf::anon_send(to, replica_stored{std::move(left), fate});
                            }};
  const auto tell_log = [wal = context.storage.wal, request] { caf::anon_send(wal, request); };
  if (is_open)
    context.host.close_replica(emptied.name, tell_log);
  else
    tell_log();
}

void replica_storage::force(const persistence::recovered_group& stored,
                            const membership::configuration& members,
                            const shared_bytes& command) const {
  const term_t term{(epoch_of(stored.hard.term.value()) + 1) << 32};
  auto batch = forced_configuration(stored, members, term);
  if (!command.empty()) {
    auto next = std::make_shared<raft::entry>(*batch.entries.back());
    next->id.index = next->id.index + 1;
    next->body = {.payload = command};
    batch.entries.push_back(std::move(next));
  }
  caf::anon_send(context.storage.wal, wal_append{stored.descriptor.group, std::move(batch), {}});
  release(stored.descriptor, false, wal_release::fate::kept);
}

result<void> replica_storage::import(const persistence::group_descriptor& created,
                                     const std::string& file) const {
  const auto& store = *context.storage.store;
  auto backup = open_upload(store, file);
  if (!backup)
    return backup.reason();
  auto copied = copy_backup(store.directory(), *backup, store.cluster(), created, alone());
  static_cast<void>(store.directory().remove(file)); // Otherwise the next start removes it.
  if (!copied)
    return copied.reason();
  // The descriptor names no members, so a crash between the two records leaves a newcomer.
  caf::anon_send(context.storage.wal, wal_describe{created});
  caf::anon_send(context.storage.wal,
                 wal_append{created.group, copied->batch, {}, std::move(copied->snapshot)});
  release(created, false, wal_release::fate::kept);
  return {};
}

void replica_storage::complete(replica_stored& x) const {
  if (x.fate != wal_release::fate::kept)
    caf::anon_send(context.storage.snapshots, snapshot_forget_all{x.stored.descriptor.group});
  else if (const auto read = read_entries_of(x.stored, context.storage.store->log()); !read)
    x.stored.damaged = read.reason();
}

membership::configuration replica_storage::alone() const {
  membership::configuration members;
  members.voters.insert(context.node.options.id);
  members.addresses.emplace(context.node.options.id, context.peers.own_address());
  return members;
}

result<persistence::snapshot_reader> open_upload(const snapshot_store& store,
                                                 const std::string& file) {
  auto content = store.directory().open(file);
  if (!content)
    return error{errc::invalid_argument, "this node doesn't have the backup; send it again"};
  return check_backup(persistence::snapshot_reader::open(*std::move(content), "the backup"));
}

} // namespace caucus::cluster
