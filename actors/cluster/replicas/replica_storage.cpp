#include "actors/cluster/replicas/replica_storage.hpp"

#include "actors/peers/clock_errors.hpp"
#include "actors/storage/backup_reader.hpp"
#include "actors/storage/forced_configuration.hpp"
#include "actors/storage/snapshot_store.hpp"
#include "persistence/database/saved_states.hpp"
#include "persistence/log/recalled_entries.hpp"
#include "raft/voter_clocks.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

namespace {

/// The end of a log whose only voter is this node. That voter takes the time from its own clock.
struct log_ending {
  int64_t stamp_ns = 0;
  int64_t lag_ns = 0;

  /// If most nodes disagree with this one's clock, the group's time goes on from theirs: the stamp
  /// keeps it from falling behind, and the lag from jumping ahead (ADR 0022).
  [[nodiscard]] log_ending corrected(const cluster_context& context) const {
    const auto error_ns = measure_clock_errors(context.peers).at(context.node.options.id);
    if (std::abs(error_ns) <= raft::clock_tolerance_ns)
      return *this;
    const auto own_ns = std::clamp<int64_t>(context.node.environment->wall_clock_ns(), 0,
                                            raft::voter_clocks::wall_ns_max);
    const auto time_ns = std::max(stamp_ns, own_ns - error_ns - lag_ns);
    return {time_ns, std::max<int64_t>(own_ns - time_ns, 0)};
  }
};

} // namespace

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
  auto last = *batch.entries.back();
  const auto ending = log_ending{last.wall_ns, batch.hard->time_lag_ns}.corrected(context);
  last.wall_ns = ending.stamp_ns;
  batch.entries.back() = std::make_shared<raft::entry>(last);
  batch.hard->time_lag_ns = ending.lag_ns;
  if (!command.empty()) {
    last.id.index = last.id.index + 1;
    last.body = {.payload = command};
    batch.entries.push_back(std::make_shared<raft::entry>(last));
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
  const auto ending = log_ending{backup->header().wall_ns}.corrected(context);
  auto copied =
    copy_backup(store.directory(), *backup, store.cluster(), created, alone(), ending.stamp_ns);
  static_cast<void>(store.directory().remove(file)); // Otherwise the next start removes it.
  if (!copied)
    return copied.reason();
  copied->batch.hard->time_lag_ns = ending.lag_ns;
  // The descriptor names no members, so a crash between the two records leaves a newcomer.
  caf::anon_send(context.storage.wal, wal_describe{created});
  caf::anon_send(context.storage.wal,
                 wal_append{created.group, copied->batch, {}, std::move(copied->snapshot)});
  release(created, false, wal_release::fate::kept);
  return {};
}

void replica_storage::complete(replica_stored& x) const {
  const auto group = x.stored.descriptor.group;
  if (x.fate != wal_release::fate::kept) {
    context.storage.states->forget(group);
    caf::anon_send(context.storage.snapshots, snapshot_forget_all{group});
  } else if (const auto read = read_entries_of(x.stored, context.storage.store->log()); !read) {
    x.stored.damaged = read.reason();
  }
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
