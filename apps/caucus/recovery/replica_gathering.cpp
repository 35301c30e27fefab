#include "apps/caucus/recovery/replica_gathering.hpp"

#include "actors/skips/skip_registry.hpp"
#include "base/gathered_replica.hpp"
#include "persistence/disk/checked_file.hpp"
#include "persistence/log/missing_tail.hpp"
#include "persistence/log/skipped_commands.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>
#include <functional>

namespace caucus_tool {

using caucus::errc;
using caucus::error;
using caucus::index_t;
using caucus::result;
using namespace caucus::persistence;

namespace {

/// A batch of the log is written completely or not at all. A replica with at most this many bytes
/// of entries is never split between two batches.
constexpr uint64_t unsplit_bytes_max = uint64_t{64} << 20;
/// A batch ends between two replicas once it has this size.
constexpr uint64_t batch_bytes_wanted = uint64_t{16} << 20;

result<void> commit_above(wal& log, uint64_t bytes) {
  return log.staged_bytes() > bytes ? log.commit(true) : result<void>{};
}

/// The records of `caucus skip`. Empty if there are none.
result<std::string> read_skipped_calls(directory& from) {
  auto calls = read_checked_file(from, caucus::skips::skip_file_name);
  return !calls && calls.reason().code == errc::not_found ? std::string{} : calls;
}

} // namespace

replica_gathering::replica_gathering(std::vector<stopped_node>& nodes,
                                     const std::vector<survivor>& survivors,
                                     const recovery_plan& plan)
  : nodes_{nodes}, survivors_{survivors}, plan_{plan} {
  for (size_t index = 0; index < nodes.size(); ++index)
    for (const auto& group : nodes[index].log.groups)
      if (const auto* chosen = find_chosen(index, group.descriptor))
        transfers_.push_back({group.descriptor.group, index, chosen->state_donor.value_or(index)});
  std::stable_partition(transfers_.begin(), transfers_.end(), std::mem_fn(&transfer::is_local));
}

result<void> replica_gathering::check() const {
  if (plan_.has_several_clusters)
    return error{errc::identity_mismatch,
                 "these directories belong to several clusters, whose logs can't be compared: name "
                 "only those of one cluster"};
  for (size_t index = 0; index < nodes_.size(); ++index) {
    if (survivors_[index].problem.empty())
      continue;
    auto completed = nodes_[index].log;
    for (const auto& replica : transfers_)
      if (const auto* group = nodes_[index].find(replica.group))
        completed.groups[static_cast<size_t>(group - nodes_[index].log.groups.data())].last =
          std::max(group->last, nodes_[replica.log_source].find(replica.group)->last);
    if (auto whole = check_no_missing_tail(*nodes_[index].files, completed,
                                           nodes_[index].identity.node, nodes_[index].saved_ends);
        !whole)
      return whole;
  }
  for (const auto& replica : transfers_)
    if (replica.log_source == 0 && !replica.is_local() && !fits_one_batch(replica))
      return error{errc::invalid_argument,
                   "the log of group '" + nodes_.front().find(replica.group)->descriptor.name
                     + "' is too long to be rewritten safely in " + nodes_.front().path
                     + ": name another directory first"};
  return {};
}

result<void> replica_gathering::run() {
  auto& target = nodes_.front();
  if (nodes_.size() == 1 || transfers_.empty()
      || (transfers_.back().is_local() && plan_.choices.front().replaced_groups.empty()))
    return {};
  auto opened = wal::open(*target.files, target.identity, {}, {}, [&](const wal_recovery& found) {
    return found.boot == target.log.boot
             ? result<void>{}
             : error{errc::in_use, "a node has just run on " + target.path + ": try again"};
  });
  if (!opened)
    return std::move(opened).reason();
  if (auto copied = copy_skips(); !copied)
    return copied;
  auto& log = *opened->log;
  target.reader = log.reader();
  // A node must not have two generations of one group.
  for (const auto& group : target.log.groups)
    if (is_replaced(group.descriptor))
      log.add_deleted(group.descriptor.group);
  result<void> done;
  for (const auto& replica : transfers_) {
    // The directory's own replicas are marked as gathered too. Otherwise the node would discard
    // one that the newest catalog has on other nodes.
    if (done && (!replica.is_local() || fits_one_batch(replica)))
      done = copy(replica, log);
  }
  target.reader.reset();
  return done ? log.commit(true) : done;
}

const survivor::replica* replica_gathering::find_chosen(size_t index,
                                                        const group_descriptor& group) const {
  if (caucus::is_catalog(group.generation))
    return plan_.catalog_source == index ? &survivors_[index].catalog : nullptr;
  const auto source = plan_.sources.find(group.name);
  if (source == plan_.sources.end() || source->second != index)
    return nullptr;
  const auto& chosen = survivors_[index].groups.at(group.name);
  return chosen.generation == caucus::revision_of(group.generation) ? &chosen : nullptr;
}

bool replica_gathering::is_replaced(const group_descriptor& group) const {
  const auto source = plan_.sources.find(group.name);
  return plan_.choices.front().replaced_groups.contains(group.name)
         || (source != plan_.sources.end()
             && caucus::revision_of(group.generation)
                  < survivors_[source->second].groups.at(group.name).generation);
}

bool replica_gathering::fits_one_batch(const transfer& replica) const {
  const auto& state = nodes_[replica.state_source];
  const auto* snapshot = state.find_sound_snapshot(*state.find(replica.group));
  const auto after = snapshot != nullptr ? snapshot->at.last.index : index_t{};
  const auto bytes_in = [&](size_t source) {
    return nodes_[source].reader->index().bytes_behind(replica.group, after);
  };
  return bytes_in(replica.log_source) + (replica.is_local() ? 0 : bytes_in(replica.state_source))
         <= unsplit_bytes_max;
}

/// Without these records, a command that an operator has skipped would be executed after all.
result<void> replica_gathering::copy_skips() {
  std::set<size_t> sources{0};
  for (const auto& replica : transfers_)
    sources.insert({replica.log_source, replica.state_source});
  skipped_commands commands;
  std::string calls;
  for (const auto source : sources) {
    const auto own_commands = read_skipped_commands(*nodes_[source].files);
    const auto own_calls = read_skipped_calls(*nodes_[source].files);
    if (!own_commands || !own_calls)
      return own_commands ? own_calls.reason() : own_commands.reason();
    for (const auto& [group, entries] : *own_commands)
      commands[group].insert(entries.begin(), entries.end());
    calls += *own_calls; // Of two records for one call, the later one holds.
  }
  auto& target = *nodes_.front().files;
  const auto done = commands.empty() ? result<void>{} : write_skipped_commands(target, commands);
  return !done || calls.empty() ? done
                                : write_checked_file(target, caucus::skips::skip_file_name, calls);
}

result<void> replica_gathering::copy(const transfer& replica, wal& into) {
  const auto id = replica.group;
  const auto& target = nodes_.front();
  const auto& state_node = nodes_[replica.state_source];
  const auto& log_node = nodes_[replica.log_source];
  const auto& state = *state_node.find(id);
  const auto& log = *log_node.find(id);
  const auto* snapshot = state_node.find_sound_snapshot(state);
  if (auto done = commit_above(into, batch_bytes_wanted); !done)
    return done;
  if (snapshot != nullptr && snapshot->is_in_database && replica.state_source != 0)
    if (auto done = caucus::wal_tool::copy_saved_state(*state_node.states, state,
                                                       target.identity.cluster, *target.files);
        !done)
      return done.reason();
  if (snapshot != nullptr && snapshot->has_file() && replica.state_source != 0)
    if (auto done = caucus::wal_tool::copy_snapshot(*state_node.files, *target.files,
                                                    {id, snapshot->at.last});
        !done)
      return done;

  auto descriptor = state.descriptor;
  const auto* before = target.find(id);
  descriptor.uid = caucus::replica_uid{
    caucus::next_gathered_uid(before != nullptr ? before->descriptor.uid.value() : 0)};
  into.add(descriptor);
  const auto begin = snapshot != nullptr ? snapshot->at.last.index : index_t{};
  caucus::raft::persist_batch head;
  head.hard = log.hard;
  head.hard->commit = begin;
  if (!replica.is_local()) // The node mustn't vote with it if it starts in the old cluster.
    head.hard->voted_for = caucus::raft::forgotten_vote;
  if (snapshot != nullptr)
    head.snapshot = snapshot->at.last;
  into.add(id, head, snapshot);

  const auto append = [&](std::vector<caucus::raft::entry_ptr> entries) {
    caucus::raft::persist_batch batch;
    batch.entries = std::move(entries);
    into.add(id, batch);
    return commit_above(into, 2 * unsplit_bytes_max);
  };
  const auto joint = std::max(begin, log.begins_after.last.index);
  if (auto done = state_node.read_entries(id, begin, joint, append); !done)
    return done;
  if (auto done = log_node.read_entries(id, joint, log.last, append); !done)
    return done;
  head.snapshot.reset();
  head.hard->commit = std::max(begin, log.hard.commit);
  into.add(id, head);
  return {};
}

} // namespace caucus_tool
