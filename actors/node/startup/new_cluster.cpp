#include "actors/node/startup/new_cluster.hpp"

#include "actors/node/startup/backup_generation.hpp"
#include "actors/node/startup/backup_index.hpp"
#include "actors/node/startup/cluster_restore.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/node/startup/lone_survivor.hpp"
#include "actors/node/startup/required_state.hpp"
#include "actors/peers/disowning.hpp"
#include "actors/storage/backup_reader.hpp"
#include "persistence/log/missing_tail.hpp"
#include "persistence/log/wal.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>

namespace caucus {

namespace {

using persistence::wal_recovery;

// What the founding says that a cluster began with. On disk: later starts look for it.
constexpr std::string_view backup_word = "backup ";
constexpr std::string_view backups_word = "backups ";

std::string hex(uint64_t number) { return to_string(cluster_id{number}); }

/// Ends the reading: nothing is left to do here, and an ordinary start follows.
error was_done_before() { return {errc::already_exists, "it was done at an earlier start"}; }

std::string group_name_of(const persistence::snapshot_reader& backup, const node_options& options) {
  const auto& name = backup.header().group_name;
  return name.empty() ? options.restore_group : name;
}

result<void> check_empty(const wal_recovery& found, const std::string& path) {
  if (!has_state(found))
    return {};
  return error{errc::already_exists,
               "directory " + path + " isn't empty, it holds " + describe_state(found)
                 + ": start without --restore to continue with that, or restore into an empty "
                   "directory"};
}

/// A backup's file that is sound, and of the group with this name if there is one.
result<persistence::snapshot_reader> open_backup(const std::string& path,
                                                 const std::string& wanted) {
  auto opened = open_sound_backup(path);
  if (!opened && opened.reason().code == errc::malformed)
    return error{errc::malformed,
                 "--restore " + path + ": " + opened.reason().what + "; use another backup"};
  if (!opened)
    return error{opened.reason().code, "--restore: " + opened.reason().what};
  const auto& header = opened->header();
  const auto& group = wanted.empty() ? header.group_name : wanted;
  if (group.empty())
    return error{errc::invalid_option,
                 "--restore " + path
                   + ": the file doesn't say which replicated actor it is a backup of: add "
                     "--restore-group=NAME"};
  const bool has_other_name = !header.group_name.empty() && header.group_name != group;
  if (!has_other_name && is_backup_of_placed_group(header.group, header.group_name))
    return error{
      errc::invalid_option,
      "--restore " + path
        + ": the cluster placed this group; bring it into a running cluster with 'caucus restore "
          "FILE --yes', or restore the folder that 'caucus backup-cluster' wrote"};
  if (has_other_name || generation_of(header.group, group) == 0)
    return error{errc::identity_mismatch,
                 "--restore " + path + ": it is a backup of the group "
                   + (has_other_name ? "'" + header.group_name + "'" : hex(header.group.value()))
                   + ", not of '" + group + "'"};
  return opened;
}

result<void> check_forced(const wal_recovery& found, const node_options& options,
                          const std::string& path) {
  if (std::none_of(found.groups.begin(), found.groups.end(), [](const auto& x) {
        return can_go_on(x) && !is_catalog(x.descriptor.generation);
      }))
    return nothing_to_go_on_with(path);
  const auto self = "node " + std::to_string(options.id.value());
  if (options.members.size() != 1)
    return error{errc::invalid_option,
                 "--force-new-cluster makes " + self
                   + " the only member: name only this node in --members; others can join later"};
  const auto alone = founding_members(options);
  const bool is_alone = std::all_of(found.groups.begin(), found.groups.end(), [&](const auto& x) {
    return !can_go_on(x)
           || (x.latest_members().members() == alone.members()
               && x.descriptor.members.voters == alone.voters);
  });
  const bool is_disowned = std::any_of(found.peers.begin(), found.peers.end(), [](const auto& x) {
    return x.node == storage_version_key && x.directory.value() == second_cluster_flag;
  });
  if (is_alone && !is_disowned)
    return error{errc::already_exists, self + " in " + path
                                         + " is the only member already: start it without "
                                           "--force-new-cluster"};
  return has_group_to_go_on(found) ? result<void>{} : nothing_to_go_on_with(path);
}

} // namespace

error nothing_to_go_on_with(const std::string& directory) {
  return {errc::not_found,
          "directory " + directory
            + " has no state for a new cluster to continue with: name the directory of a node that "
              "has some, or start without --force-new-cluster (to found a cluster), with --restore "
              "(from a backup) or with --join"};
}

std::vector<std::string> split_backup_names(const std::string& names) {
  std::error_code ignored;
  if (std::filesystem::exists(names, ignored))
    return {names};
  return names | std::views::split(',') | std::ranges::to<std::vector<std::string>>();
}

result<backups> open_backups(const node_options& options) {
  backups opened;
  std::error_code ignored;
  opened.is_folder = std::filesystem::is_directory(options.restore_file, ignored);
  if (opened.is_folder) {
    if (const auto index = read_backup_index(options.restore_file); !index)
      return error{index.reason().code, "--restore: " + index.reason().what};
    return opened;
  }
  std::map<std::string, std::string> paths;
  for (const auto& path : split_backup_names(options.restore_file)) {
    auto file = open_backup(path, options.restore_group);
    if (!file && file.reason().code == errc::not_found) {
      opened.missing = std::move(file).reason();
      return opened;
    }
    if (!file)
      return std::move(file).reason();
    const auto [other, is_first] = paths.emplace(group_name_of(*file, options), path);
    if (!is_first)
      return error{errc::invalid_option, "--restore: " + other->second + " and " + path
                                           + " are backups of the same replicated actor, '"
                                           + other->first + "': give one of them"};
    opened.files.push_back(*std::move(file));
  }
  return opened;
}

membership::founding_origin origin_of(std::vector<uint64_t> ids, uint64_t seed) {
  std::sort(ids.begin(), ids.end());
  auto id = ids.front(); // On disk and on the wire: never to change.
  for (size_t i = 1; i < ids.size(); ++i)
    id = rng::mix(rng::mix(id) ^ ids[i]);
  return {id ^ seed, std::string{ids.size() == 1 ? backup_word : backups_word} + hex(id)};
}

result<void> restore_group(persistence::directory& dir, persistence::snapshot_reader& backup,
                           cluster_id cluster, const persistence::group_descriptor& self,
                           persistence::wal& into) {
  auto copied = copy_backup(dir, backup, cluster, self, self.members);
  if (!copied)
    return std::move(copied).reason();
  into.add(self);
  into.add(self.group, copied->batch, &copied->snapshot);
  return {};
}

result<bool> begin_restored(persistence::directory& dir,
                            const result<membership::founding_origin>& origin,
                            const node_options& options, const persistence::wal_options& how,
                            logger& log, const restore_step& write) {
  const bool is_missing = !origin;
  bool was_done = false;
  const auto accept = [&](const wal_recovery& found) -> result<void> {
    if (auto met = check_required_state(found, options, dir.path()); !met)
      return met;
    if (auto whole = check_not_half_restored(found, dir.path()); !whole)
      return whole;
    const auto known = membership::origin_name(found.founding);
    was_done = is_missing ? known.starts_with(backup_word) || known.starts_with(backups_word)
                          : known == origin->name;
    if (was_done)
      return was_done_before();
    return is_missing ? origin.reason() : check_empty(found, dir.path());
  };
  const auto cluster = hash_cluster_name(options.cluster);
  auto opened = persistence::wal::open(dir, {cluster, options.id}, how, {}, accept);
  if (was_done) {
    log.warning(
      "event=restored_before data=" + dir.path()
      + " action=\"remove --restore from this node's options: its cluster has begun with a "
        "backup, and the node goes on with its own data\"");
    return false;
  }
  if (!opened)
    return std::move(opened).reason();
  const auto founding = membership::founded_by(ids_of(options.members), *origin);
  if (auto done = write(*opened, founding); !done)
    return std::move(done).reason();
  opened->log->add(founding);
  if (auto done = opened->log->commit(true); !done)
    return std::move(done).reason();
  return true;
}

result<bool> restore_backups(persistence::directory& dir, backups& from,
                             const node_options& options, const persistence::wal_options& how,
                             logger& log) {
  std::vector<uint64_t> ids(from.files.size());
  std::transform(from.files.begin(), from.files.end(), ids.begin(), backup_identity);
  std::string founders;
  const auto write = [&](persistence::opened_wal& into, const membership::founding& founding) {
    founders = founding.members;
    for (auto& file : from.files) {
      const auto name = group_name_of(file, options);
      const auto group = file.header().group;
      const persistence::group_descriptor self{group, generation_of(group, name), name,
                                               replica_uid{into.recovery.boot.value()},
                                               founding_members(options)};
      if (auto done = restore_group(dir, file, hash_cluster_name(options.cluster), self, *into.log);
          !done)
        return done;
    }
    return result<void>{};
  };
  auto begun = begin_restored(
    dir, from.missing.code == errc::none ? result{origin_of(ids, from.seed)} : from.missing,
    options, how, log, write);
  if (!begun || !*begun)
    return begun;
  for (const auto& file : from.files)
    log.info("event=cluster_restored group=" + group_name_of(file, options) + " founders=\""
             + founders + "\" index=" + std::to_string(file.header().at.last.index.value())
             + " of_cluster=" + to_string(file.header().cluster));
  return true;
}

result<bool> force_new_cluster(persistence::directory& dir, const node_options& options,
                               const persistence::wal_options& how, logger& log,
                               const persistence::saved_ends& saved) {
  uint64_t done_at = 0;
  const auto accept = [&](const wal_recovery& found) -> result<void> {
    if (auto met = check_required_state(found, options, dir.path()); !met)
      return met;
    done_at = start_that_forced(found.founding, options.id);
    if (done_at == options.force_again)
      done_at = 0;
    if (done_at != 0)
      return was_done_before();
    if (auto whole = persistence::check_no_missing_tail(dir, found, options.id, saved); !whole)
      return whole;
    return check_forced(found, options, dir.path());
  };
  auto opened =
    persistence::wal::open(dir, {hash_cluster_name(options.cluster), options.id}, how, {}, accept);
  if (done_at != 0) {
    log.warning("event=forced_before data=" + dir.path() + " start=" + std::to_string(done_at)
                + " action=\"remove --force-new-cluster from this node's options: it has begun its "
                  "cluster, and goes on with it and its members\"");
    return false;
  }
  if (!opened)
    return std::move(opened).reason();
  if (auto done = go_on_alone(*opened, founding_members(options), log); !done)
    return std::move(done).reason();
  return true;
}

} // namespace caucus
