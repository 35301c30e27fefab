#pragma once

#include "base/log.hpp"
#include "caucus/options.hpp"
#include "persistence/log/missing_tail.hpp"
#include "persistence/log/wal.hpp"
#include "persistence/log/wal_options.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"

namespace caucus {

// The starts at which a cluster begins with something. Each makes the directory what a plain start
// then finds, in one write: after a crash before that it can be done again, after it the directory
// is of the new cluster. That one has a founding of its own (membership/founding.hpp), so that it
// and the nodes of the old one refuse each other, whatever their names and addresses.

//
// Each happens once, however long its option stays in a unit file: the founding tells a later start
// that it was done. That start is an ordinary one, which says that the option can go.

/// What a cluster begins with: a file for each group, sound.
struct backups {
  std::vector<persistence::snapshot_reader> files;
  /// Set if one of them isn't there any more. A node that has begun with a backup needs none.
  error missing;
  bool is_folder = false; ///< Of a whole cluster (cluster_restore.hpp); `files` is empty.
  uint64_t seed = 0; ///< From `caucus init`: tells this cluster from others with the same backups.
};

/// The paths that `--restore` gives. A file whose name has commas is a single one.
std::vector<std::string> split_backup_names(const std::string& names);
/// Those that the options name, if any.
result<backups> open_backups(const node_options& options);

/// The groups begin with these backups, replicated by the members of the options; of the old ones
/// nothing is left. Their sessions are: a command that was answered before the backup isn't
/// executed again. Who restores another file, or not all of them, founds another cluster. False if
/// the directory has begun with them before; `already_exists` if it has anything else.
result<bool> restore_backups(persistence::directory& dir, backups& from,
                             const node_options& options, const persistence::wal_options& how,
                             logger& log);

/// What `restore_backups` is made of. `write` stages the groups, and may commit some.
using restore_step =
  std::function<result<void>(persistence::opened_wal&, const membership::founding&)>;
result<bool> begin_restored(persistence::directory& dir,
                            const result<membership::founding_origin>& origin,
                            const node_options& options, const persistence::wal_options& how,
                            logger& log, const restore_step& write);
/// Of backups with these ids, in any order.
membership::founding_origin origin_of(std::vector<uint64_t> ids, uint64_t seed = 0);
/// Durable with the log's next commit.
result<void> restore_group(persistence::directory& dir, persistence::snapshot_reader& backup,
                           cluster_id cluster, const persistence::group_descriptor& self,
                           persistence::wal& into);

/// All groups go on with what their logs have here and this node as their only member, by an entry
/// with that configuration behind all that is there: what the others never committed is committed,
/// what they committed without this node is lost. Groups with damaged logs stay quarantined. False
/// if the node has begun a cluster like that before: those who have joined since stay its members.
/// `not_found` if there is nothing, `already_exists` if it is the only member everywhere.
result<bool> force_new_cluster(persistence::directory& dir, const node_options& options,
                               const persistence::wal_options& how, logger& log,
                               const persistence::saved_ends& saved = {});

/// What a node says that is to go on with what it has and has nothing.
error nothing_to_go_on_with(const std::string& directory);

} // namespace caucus
