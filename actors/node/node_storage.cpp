#include "actors/cluster/rules/next_step.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/messages/disowning.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/node/startup/cluster_restore.hpp"
#include "actors/node/startup/disowned_directory.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/node/startup/required_state.hpp"
#include "actors/storage/backup_reader.hpp"
#include "actors/tables/scratch_space.hpp"

namespace caucus {

// Another part of node_runtime: what a start finds on the disk.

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

} // namespace

result<void> node_runtime::open_storage(backups& from) {
  auto& options = context_->options;
  auto& log = context_->log();
  // Without its backup only a node that has begun before can start: nothing is made for another.
  const bool is_missing = from.missing.code != errc::none;
  auto wanted = options;
  wanted.require_state |= is_missing;
  auto directory = context_->environment->open_directory(wanted);
  if (!directory)
    return is_missing && directory.reason().code == errc::not_found ? from.missing
                                                                    : directory.reason();
  directory_ = *std::move(directory);
  persistence::wal_options wal_options;
  wal_options.segment_bytes = options.segment_bytes;
  wal_options.spare_segments_max = options.spare_segments;
  wal_options.recovered_tail_bytes = options.tail_bytes_max;
  wal_options.new_directory = context_->environment->new_directory;
  result<bool> has_just_begun{false};
  if (from.is_folder)
    has_just_begun = restore_cluster(*directory_, options, wal_options, log, from.seed);
  else if (!options.restore_file.empty())
    has_just_begun = restore_backups(*directory_, from, options, wal_options, log);
  else if (options.force_new_cluster)
    has_just_begun = force_new_cluster(*directory_, options, wal_options, log);
  if (!has_just_begun)
    return has_just_begun.reason();
  if (auto opened = open_log(wal_options, *has_just_begun); !opened)
    return opened;
  const auto spare_files = persistence::spare_snapshot_files(context_->options.snapshots_kept);
  if (auto tidied = remove_unknown_snapshots(*directory_, recovery_, spare_files); !tidied)
    return tidied.reason();
  if (const auto names = directory_->list())
    for (const auto& name : *names)
      if ((name.starts_with(upload_prefix) || name.starts_with(scratch_prefix))
          && name.ends_with(".tmp"))
        static_cast<void>(directory_->remove(name)); // It only takes room.
  has_founded_ = has_founded_group(recovery_, options.id);
  sort_recovered();
  if (options.join_at.empty() && recovery_.groups.size() == stored_groups_)
    warn_of_strangers(recovery_, options, log);
  auto events = context_->environment->open_event_log(options);
  if (!events)
    return events.reason();
  context_->events = *std::move(events);
  return {};
}

result<void> node_runtime::open_log(const persistence::wal_options& how, bool has_just_begun) {
  auto& options = context_->options;
  auto& log = context_->log();
  auto opened = persistence::wal::open(
    *directory_, {hash_cluster_name(options.cluster), options.id}, how,
    [&](uint64_t done, uint64_t total) {
      if (done < total) // The end is told by what comes next.
        log.info("event=recovering bytes=" + std::to_string(done) + " of=" + std::to_string(total));
    },
    [&](const persistence::wal_recovery& found) {
      if (auto whole = check_not_half_restored(found, directory_->path()); !whole)
        return whole;
      return has_just_begun ? result<void>{}
                            : check_required_state(found, options, directory_->path());
    });
  if (!opened)
    return opened.reason();
  auto skipped = persistence::read_skipped_commands(*directory_);
  if (!skipped)
    return skipped.reason();
  skipped_ = *std::move(skipped);
  log_ = std::move(opened->log);
  reader_ = log_->reader();
  recovery_ = std::move(opened->recovery);
  for (auto& warning : recovery_.warnings)
    log.warning("event=recovery_warning " + warning);

  const bool begins_empty = !has_state(recovery_);
  own_ = take_own_records(recovery_, options.id);
  if (own_.storage_version == second_cluster_flag)
    return rejoin_older_cluster(how);
  if ((own_.storage_version & old_copy_flag) != 0)
    continue_old_copy();
  stage_founding(begins_empty, has_just_begun);
  if (log_->staged_bytes() > 0) // Before anybody hears of it.
    if (auto written = log_->commit(true); !written)
      return written.reason();
  if (begins_empty) {
    const auto founders = find_founding(recovery_, options).members;
    log.info("event=begins_empty data=" + directory_->path()
             + (founders.empty() || (options.join && plan_.seed == 0)
                  ? " founds=nothing"
                  : " founds=\"a cluster with members " + founders + "\""));
  }
  return {};
}

void node_runtime::stage_founding(bool begins_empty, bool has_just_begun) {
  const auto& options = context_->options;
  if (plan_.seed != 0)
    return stage_initialized_cluster();
  const bool has_level = spoken_level(options) >= feature_level::founding;
  const bool is_restored = has_just_begun && !options.restore_file.empty() && has_level;
  // Nodes may have joined this one, before it lost its disk.
  const bool may_have_joiners = has_level && !options.join && options.members.size() == 1
                                && options.members.begin()->second.port != 0;
  const bool has_lost_its_answer = !options.join_at.empty() && options.members.empty();
  if ((begins_empty || is_restored) && spoken_level(options) != feature_level::first
      && (options.members.size() > 1 || may_have_joiners || has_lost_its_answer || is_rejoining_)) {
    own_.before = recovery_.directory; // The others may know better.
    log_->add(persistence::peer_identity{options.id, recovery_.directory});
  }
  if (!recovery_.founding.id && may_have_joiners && own_.before)
    return; // It founds the cluster after it has listened (`inbound::become_first`), or never.
  if (auto founding = find_founding(recovery_, options); founding != recovery_.founding) {
    log_->add(founding);
    recovery_.founding = std::move(founding);
  }
}

void node_runtime::stage_initialized_cluster() {
  if (!recovery_.founding.id) { // Otherwise a backup has brought it.
    recovery_.founding =
      membership::founded_by(ids_of(context_->options.members), {plan_.seed, init_origin_name});
    log_->add(recovery_.founding);
  }
  if (std::any_of(recovery_.groups.begin(), recovery_.groups.end(),
                  [](const auto& x) { return is_directory(x.descriptor.generation); }))
    return;
  cluster::node_set voters;
  for (const auto& node : plan_.nodes)
    if (voters.size() < cluster::catalog_voters_max)
      voters.insert(node.first);
  const auto mark = make_directory_mark(rng::mix(plan_.seed));
  recovery_.groups.push_back(
    {.descriptor = {hash_group(directory_name, mark), mark, std::string{directory_name},
                    replica_uid{1}, cluster::to_configuration(plan_.nodes, voters)}});
  log_->add(recovery_.groups.back().descriptor);
}

result<void> node_runtime::rejoin_older_cluster(const persistence::wal_options& how) {
  if (may_have_acknowledged(recovery_))
    return error{
      errc::identity_mismatch,
      "directory " + directory_->path()
        + " holds a second cluster, which this node began although it was a member of an "
          "older one, and which has acknowledged commands: "
        + ways_out_of_second_cluster()};
  context_->log().warning(
    "event=rejoins data=" + directory_->path()
    + " action=\"none: this node's cluster exists already, so it discards "
      "what it began, and catches up; remove --restore if it has that option\"");
  log_.reset();
  reader_.reset();
  if (auto discarded = discard_state(*directory_); !discarded)
    return discarded;
  is_rejoining_ = context_->options.join = true;
  context_->options.require_state = false;
  return open_log(how, false);
}

void node_runtime::continue_old_copy() {
  constexpr uint64_t surely_unused = 1'000'000; // The peer may not have known the newest version.
  context_->log().warning("event=directory_is_old data=" + directory_->path()
                          + " action=\"none: this node votes in each group again once the group's "
                            "leader has taken it in\"");
  forget_votes(recovery_, *log_);
  for (const auto& peer : std::exchange(recovery_.peers, {})) // They may have new disks by now.
    log_->add_forgotten(peer.node);
  own_.is_blank = true;
  own_.before = directory_id{~recovery_.directory.value()}; // Any other: it isn't the first.
  own_.storage_version = (own_.storage_version & ~old_copy_flag) + surely_unused;
  log_->add(persistence::peer_identity{context_->options.id, *own_.before});
  log_->add(persistence::peer_identity{storage_version_key, directory_id{own_.storage_version}});
}

void node_runtime::sort_recovered() {
  for (auto& x : std::exchange(recovery_.groups, {})) {
    const auto& described = x.descriptor;
    stored_groups_ +=
      is_directory(described.generation) || (is_placed(described.generation) && !described.uid) ? 0
                                                                                                : 1;
    if (described.name.empty()) // Damaged: it may be of either sort.
      managed_.push_back(x);
    if (is_directory(described.generation))
      context_->catalog_facts.set_mark(described.generation);
    if (is_managed(described.generation)) {
      managed_.push_back(std::move(x));
    } else {
      if (x.last || !own_.before || own_.before == recovery_.directory) // Else it only guesses.
        report_stored(x, context_->news);
      recovered_.emplace(described.name, recovery_.groups.size());
      recovery_.groups.push_back(std::move(x));
    }
  }
}

peer_places node_runtime::first_peers() const {
  const auto& options = context_->options;
  auto peers = recorded_places(options, recovery_.groups);
  for (const auto& x : managed_)
    if (is_directory(x.descriptor.generation) && !x.damaged)
      for (const auto& [id, address] : x.latest_members().addresses)
        if (id != options.id && peers[id].empty())
          peers[id].push_back(listed_or(address, id, options));
  return peers;
}

} // namespace caucus
