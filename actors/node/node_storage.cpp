#include "actors/node/cluster_restore.hpp"
#include "actors/node/group_founding.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/node/required_state.hpp"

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
    has_just_begun = restore_cluster(*directory_, options, wal_options, log);
  else if (!options.restore_file.empty())
    has_just_begun = restore_backups(*directory_, from, options, wal_options, log);
  else if (options.force_new_cluster)
    has_just_begun = force_new_cluster(*directory_, options, wal_options, log);
  if (!has_just_begun)
    return has_just_begun.reason();
  if (auto opened = open_log(wal_options, *has_just_begun); !opened)
    return opened;
  if (auto tidied = remove_unknown_snapshots(*directory_, recovery_); !tidied)
    return tidied.reason();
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
  const bool may_heal = options.feature_level != feature_level::first;
  if (begins_empty && may_heal && options.members.size() > 1) { // The others may know better.
    own_.before = recovery_.directory;
    log_->add(persistence::peer_identity{options.id, recovery_.directory});
  }
  if (auto founding = find_founding(recovery_, options); founding != recovery_.founding) {
    log_->add(founding);
    recovery_.founding = std::move(founding);
  }
  if (log_->staged_bytes() > 0) // Before anybody hears of it.
    if (auto written = log_->commit(true); !written)
      return written.reason();
  if (begins_empty)
    log.info("event=begins_empty data=" + directory_->path()
             + (!recovery_.founding.id
                  ? " founds=nothing"
                  : " founds=\"a cluster with members " + recovery_.founding.members + "\""));
  return {};
}

void node_runtime::sort_recovered() {
  for (auto& x : std::exchange(recovery_.groups, {})) {
    const auto& described = x.descriptor;
    stored_groups_ +=
      is_directory(described.generation) || (is_placed(described.generation) && !described.uid) ? 0
                                                                                                : 1;
    if (described.name.empty()) // Damaged: it may be of either sort.
      managed_.push_back(x);
    if (is_managed(described.generation)) {
      managed_.push_back(std::move(x));
    } else {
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
