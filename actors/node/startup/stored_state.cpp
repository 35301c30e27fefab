#include "actors/node/startup/stored_state.hpp"

#include "actors/cluster/rules/catalog_founding.hpp"
#include "actors/cluster/rules/next_step.hpp"
#include "actors/node/startup/cluster_restore.hpp"
#include "actors/node/startup/disowned_directory.hpp"
#include "actors/node/startup/group_beginning.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/node/startup/member_calls.hpp"
#include "actors/node/startup/required_state.hpp"
#include "actors/node/startup/saved_beginning.hpp"
#include "actors/peers/disowning.hpp"
#include "actors/peers/founding_origin.hpp"
#include "actors/storage/backup_reader.hpp"
#include "persistence/database/memory_database.hpp"
#include "persistence/database/rocks_database.hpp"
#include "persistence/database/saved_snapshots.hpp"
#include "persistence/disk/scratch_files.hpp"
#include "persistence/log/missing_tail.hpp"

namespace caucus {

namespace {

/// A node must not look empty because its program hasn't opened a group yet.
void report_stored(const persistence::recovered_group& x, member_news& to) {
  membership::numbered_configuration committed{
    x.begins_after.members.id, std::make_shared<const membership::configuration>(x.members())};
  for (const auto& later : x.configurations)
    if (later.id <= x.hard.commit && !later.members->is_joint())
      committed = later;
  if (!x.damaged && !committed.members->voters.empty())
    to.tell(x.descriptor.name, {x.descriptor.generation, committed});
}

result<void> write_backup_of_state(const persistence::saved_states& states,
                                   const persistence::wal_recovery& log,
                                   const persistence::newer_snapshot& newer, cluster_id cluster,
                                   persistence::directory& dir) {
  const auto state = states.find(newer.id);
  if (!state || !*state)
    return state ? result<void>{} : state.reason();
  const auto known =
    std::ranges::find(log.groups, newer.id, [](const auto& x) { return x.descriptor.group; });
  return write_snapshot_file(**state, *known, cluster, dir, newer.backup_file);
}

/// Fails if no other voter can have the state in such a snapshot. Otherwise each group's newest
/// stays as a backup, because the other voters may be lost.
result<void> set_aside_newer_snapshots(persistence::directory& dir,
                                       const persistence::saved_states& states,
                                       const persistence::saved_ends& ends,
                                       const persistence::wal_recovery& log,
                                       const node_options& options, logger& lines) {
  const auto found = persistence::find_newer_snapshots(dir, log, options.id, ends);
  if (!found)
    return found.reason();
  for (const auto& snapshot : *found)
    if (snapshot.file.empty())
      if (const auto written =
            write_backup_of_state(states, log, snapshot, hash_cluster_name(options.cluster), dir);
          !written)
        lines.warning("event=recovery_warning " + snapshot.backup_file
                      + " can't be written: " + written.reason().what);
  for (const auto& snapshot : *found)
    if (snapshot.is_only_voter)
      return snapshot.refusal(dir.path());
  for (const auto& snapshot : *found) {
    const auto has_newer_state = [&](const auto& x) {
      return x.id == snapshot.id && x.file.empty();
    };
    if (snapshot.file != snapshot.backup_file && std::ranges::none_of(*found, has_newer_state)) {
      if (auto renamed = dir.rename(snapshot.file, snapshot.backup_file); !renamed)
        return renamed;
      if (auto synced = dir.sync(); !synced) // An older one must never replace a newer one.
        return synced;
    }
    lines.warning("event=recovery_warning " + snapshot.describe(dir.path())
                  + "; if the other voters are lost, see docs/how-to/repair-a-group.md and restore "
                  + snapshot.backup_file);
  }
  return {};
}

} // namespace

result<void> stored_state::open(backups& from) {
  auto& options = node_.options;
  auto& lines = node_.log();
  // Without its backup only a node that has begun before can start: nothing is made for another.
  const bool is_missing = from.missing.code != errc::none;
  auto wanted = options;
  wanted.require_state |= is_missing;
  auto found = node_.environment->open_directory(wanted);
  if (!found)
    return is_missing && found.reason().code == errc::not_found ? from.missing : found.reason();
  directory = *std::move(found);
  if (auto checked = check_log_is_there(*directory); !checked)
    return checked;
  if (auto opened = open_database(); !opened)
    return opened;
  persistence::wal_options wal_options;
  wal_options.segment_bytes = options.segment_bytes;
  wal_options.spare_segments_max = options.spare_segments;
  wal_options.recovered_tail_bytes = options.tail_bytes_max;
  wal_options.new_directory = node_.environment->new_directory;
  result<bool> has_just_begun{false};
  if (from.is_folder)
    has_just_begun = restore_cluster(*directory, options, wal_options, lines, from.seed);
  else if (!options.restore_file.empty())
    has_just_begun = restore_backups(*directory, from, options, wal_options, lines);
  else if (options.force_new_cluster)
    has_just_begun = force_new_cluster(*directory, options, wal_options, lines, saved_ends_);
  if (!has_just_begun)
    return has_just_begun.reason();
  if (*has_just_begun && !options.force_new_cluster) // They are of another history.
    for (const auto& [group, end] : std::exchange(saved_ends_, {}))
      states->forget(group);
  if (auto opened = open_log(wal_options, *has_just_begun); !opened)
    return opened;
  if (auto tidied = tidy(); !tidied)
    return tidied;
  has_founded = has_founded_group(recovery, options.id);
  sort_recovered();
  if (options.join_at.empty() && recovery.groups.size() == group_count)
    warn_of_strangers(recovery, options, lines);
  auto events = node_.environment->open_event_log(options);
  if (!events)
    return events.reason();
  node_.events = *std::move(events);
  return {};
}

result<void> stored_state::open_database() {
  // The database and the cache in front of it each get half of the memory. RocksDB needs threads.
  states = std::make_shared<persistence::saved_states>(
    node_.environment->is_cooperative
      ? persistence::make_memory_database(directory)
      : persistence::make_rocks_database(directory, node_.options.actor_memory_bytes / 2));
  auto ends = states->ends();
  if (!ends && ends.reason().code == errc::no_space) // It is opened for writing once there is room.
    ends = persistence::saved_states::open_to_read(*directory)->ends();
  if (!ends)
    return ends.reason();
  saved_ends_ = *std::move(ends);
  return {};
}

result<void> stored_state::tidy() {
  const auto spare_files = persistence::spare_snapshot_files(node_.options.snapshots_kept);
  if (auto tidied = remove_unknown_snapshots(*directory, recovery, spare_files, saved_ends_);
      !tidied)
    return tidied.reason();
  if (const auto names = directory->list())
    for (const auto& name : *names)
      if (((name.starts_with(upload_prefix) || name.starts_with(persistence::scratch_prefix))
           && name.ends_with(".tmp"))
          || name == member_calls::file_name)
        static_cast<void>(directory->remove(name)); // It only takes room.
  return remove_unknown_states(*directory, recovery, *states);
}

result<void> stored_state::open_log(const persistence::wal_options& how, bool has_just_begun) {
  auto& options = node_.options;
  auto& lines = node_.log();
  auto opened = persistence::wal::open(
    *directory, {hash_cluster_name(options.cluster), options.id}, how,
    [&](uint64_t done, uint64_t total) {
      if (done < total) // The end is told by what comes next.
        lines.info("event=recovering bytes=" + std::to_string(done)
                   + " of=" + std::to_string(total));
    },
    [&](const persistence::wal_recovery& found) {
      if (auto whole = check_not_half_restored(found, directory->path()); !whole)
        return whole;
      if (auto kept =
            set_aside_newer_snapshots(*directory, *states, saved_ends_, found, options, lines);
          !kept)
        return kept;
      return has_just_begun ? result<void>{}
                            : check_required_state(found, options, directory->path());
    });
  if (!opened)
    return opened.reason();
  auto listed = persistence::read_skipped_commands(*directory);
  if (!listed)
    return listed.reason();
  skipped = *std::move(listed);
  log = std::move(opened->log);
  reader = log->reader();
  recovery = std::move(opened->recovery);
  for (auto& warning : recovery.warnings)
    lines.warning("event=recovery_warning " + warning);

  const bool begins_empty = !has_state(recovery);
  own = take_own_records(recovery, options.id);
  if (own.storage_version == second_cluster_flag)
    return rejoin_older_cluster(how);
  if ((own.storage_version & old_copy_flag) != 0)
    continue_old_copy();
  stage_founding(begins_empty, has_just_begun);
  if (log->staged_bytes() > 0) // Before anybody hears of it.
    if (auto written = log->commit(true); !written)
      return written.reason();
  if (begins_empty) {
    const auto founders = find_founding(recovery, options).members;
    lines.info("event=begins_empty data=" + directory->path()
               + (founders.empty() || (options.join && plan.seed == 0)
                    ? " founds=nothing"
                    : " founds=\"a cluster with members " + founders + "\""));
  }
  return {};
}

void stored_state::stage_founding(bool begins_empty, bool has_just_begun) {
  const auto& options = node_.options;
  if (plan.seed != 0)
    return stage_initialized_cluster();
  const bool is_restored = has_just_begun && !options.restore_file.empty();
  // Nodes may have joined this one, before it lost its disk.
  const bool may_have_joiners =
    !options.join && options.members.size() == 1 && options.members.begin()->second.port != 0;
  const bool has_lost_its_answer = !options.join_at.empty() && options.members.empty();
  if ((begins_empty || is_restored)
      && (options.members.size() > 1 || may_have_joiners || has_lost_its_answer || is_rejoining_)) {
    own.before = recovery.directory; // The others may know better.
    log->add(persistence::peer_identity{options.id, recovery.directory});
  }
  if (!recovery.founding.id && may_have_joiners && own.before)
    return; // It founds the cluster after it has listened (`inbound::become_first`), or never.
  if (auto founding = find_founding(recovery, options); founding != recovery.founding) {
    log->add(founding);
    recovery.founding = std::move(founding);
  }
}

void stored_state::stage_initialized_cluster() {
  if (!recovery.founding.id) { // Otherwise a backup has brought it.
    recovery.founding =
      membership::founded_by(ids_of(node_.options.members), {plan.seed, init_origin_name});
    log->add(recovery.founding);
  }
  if (std::any_of(recovery.groups.begin(), recovery.groups.end(),
                  [](const auto& x) { return is_catalog(x.descriptor.generation); }))
    return;
  const auto voters = cluster::first_catalog_voters(plan.nodes);
  const auto mark = make_directory_mark(rng::mix(plan.seed));
  recovery.groups.push_back(
    {.descriptor = {hash_group(directory_name, mark), mark, std::string{directory_name},
                    replica_uid{1}, cluster::to_configuration(plan.nodes, voters)}});
  log->add(recovery.groups.back().descriptor);
}

result<void> stored_state::rejoin_older_cluster(const persistence::wal_options& how) {
  if (may_have_acknowledged(recovery))
    return error{
      errc::identity_mismatch,
      "directory " + directory->path()
        + " holds a second cluster, which this node began although it was a member of an "
          "older one, and which has acknowledged commands: "
        + ways_out_of_second_cluster()};
  node_.log().warning("event=rejoins data=" + directory->path()
                      + " action=\"none: this node's cluster exists already, so it discards "
                        "what it began, and catches up; remove --restore if it has that option\"");
  log.reset();
  reader.reset();
  if (auto discarded = discard_state(*directory); !discarded)
    return discarded;
  rejoin();
  node_.options.require_state = false;
  return open_log(how, false);
}

void stored_state::continue_old_copy() {
  node_.log().warning("event=directory_is_old data=" + directory->path()
                      + " action=\"none: this node votes in each group again once the group's "
                        "leader has taken it in\"");
  forget_votes(recovery, *log);
  for (const auto& peer : std::exchange(recovery.peers, {})) // They may have new disks by now.
    log->add_forgotten(peer.node);
  own.is_blank = true;
  own.before = directory_id{~recovery.directory.value()}; // Any other: it isn't the first.
  own.storage_version = surely_newer(own.storage_version);
  log->add(persistence::peer_identity{node_.options.id, *own.before});
  log->add(persistence::peer_identity{storage_version_key, directory_id{own.storage_version}});
}

void stored_state::sort_recovered() {
  for (auto& x : std::exchange(recovery.groups, {})) {
    const auto& described = x.descriptor;
    group_count +=
      is_catalog(described.generation) || (is_placed(described.generation) && !described.uid) ? 0
                                                                                              : 1;
    if (described.name.empty()) // Damaged: it may be of either sort.
      managed.push_back(x);
    if (is_catalog(described.generation))
      node_.catalog_facts.set_mark(described.generation);
    if (is_managed(described.generation)) {
      managed.push_back(std::move(x));
    } else {
      if (x.last || !own.before || own.before == recovery.directory) // Else it only guesses.
        report_stored(x, news_);
      own_groups.emplace(described.name, recovery.groups.size());
      recovery.groups.push_back(std::move(x));
    }
  }
}

peer_places stored_state::first_peers() const {
  const auto& options = node_.options;
  auto peers = recorded_places(options, recovery.groups);
  for (const auto& x : managed)
    if (is_catalog(x.descriptor.generation) && !x.damaged)
      for (const auto& [id, address] : x.latest_members().addresses)
        if (id != options.id && peers[id].empty())
          peers[id].push_back(listed_or(address, id, options));
  return peers;
}

} // namespace caucus
