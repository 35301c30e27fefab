#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"

namespace caucus_tool {

// The commands that contact a cluster. Each returns its exit status (see command.hpp) or throws
// `failure`.

/// Prints the nodes and the unhealthy groups.
int run_status(const cluster_options& options);
/// Lists the groups that one node has open.
int run_groups(const cluster_options& options);
int run_members(const cluster_options& options);
/// Changes a group's members. `kind` is the change's name in `POST /v1/groups/NAME/members`.
int run_membership_change(const cluster_options& options, const char* kind);
int run_transfer(const cluster_options& options);
int run_step_down(const cluster_options& options);
/// Explains why a group is unavailable, and what to do about it.
int run_why(const cluster_options& options);
/// Returns 0 if the node or zone can be stopped safely, and 1 if not. Fails with status 3 if the
/// node doesn't respond. With `--reserve`, returns 4 for a no that no wait changes, and 5 for a yes
/// that couldn't be reserved.
int run_may_stop(const cluster_options& options);
/// Serves a node's console to the user's browser, until a signal ends the command.
int run_console(const cluster_options& options);
int run_log_level(const cluster_options& options);
int run_snapshot(const cluster_options& options);
/// Writes a group's current state to a file.
int run_backup(const cluster_options& options);
/// Verifies backups, and prints the commands that start a new cluster from them.
int run_restore(const cluster_options& options);
/// Restores placed groups from their backups into a running cluster.
int run_group_restore(const cluster_options& options);
/// Founds a cluster from the nodes that are waiting for `caucus init`.
int run_init(const cluster_options& options);
/// Recovers a lost group, or the catalog, from its newest surviving replica.
int run_group_recovery(const cluster_options& options);
/// Compares the surviving nodes after the loss of a majority. With `--yes`, makes a stopped node
/// the only member of its groups.
int run_recover(const cluster_options& options);
/// Lists the nodes in the catalog.
int run_nodes(const cluster_options& options);
/// Lists the groups in the catalog.
int run_all_groups(const cluster_options& options);
/// Runs the command `verb`, which is drain, leave, remove or keep, and prints the progress until
/// the operation has finished.
int run_node_operation(const cluster_options& options, const std::string& verb);
/// Runs the command `verb`, which is begin, configure, close or delete.
int run_group_operation(const cluster_options& options, const std::string& verb);
/// Prints how replicas and leaders are distributed, or pauses or resumes balancing.
int run_balance(const cluster_options& options);
/// Prints which node runs which version of each kind, and what an upgrade is waiting for.
int run_kinds(const cluster_options& options);
/// Activates a version whose upgrade was deferred.
int run_upgrade(const cluster_options& options);
/// Writes a consistent backup of all groups into a folder.
int run_cluster_backup(const cluster_options& options);
/// Prints statistics about named actors and the messages between them.
int run_actors(const cluster_options& options);
int run_dead_letters(const cluster_options& options);
int run_destinations(const cluster_options& options);
/// What the nodes that answer know together.
json read_overview(cluster_client& client);
/// Sends an exposed message to an actor, or subscribes to a query.
int run_call(const cluster_options& options);
int run_show_state(const cluster_options& options);
int run_workflows(const cluster_options& options);
int run_workflow(const cluster_options& options);
int run_export(const cluster_options& options);
int run_import(const cluster_options& options);
/// Prints a kind's feed until the process is interrupted.
int run_changes(const cluster_options& options);
int run_configure_feed(const cluster_options& options);
int run_refill_indexes(const cluster_options& options);
/// Prints changes of nodes and leaders until the process is interrupted.
int run_watch(const cluster_options& options);

/// Prints an actor's size, timers, waiting messages and dead letters.
int run_inspect(const cluster_options& options);
/// Runs the command `verb`, which is pause, resume or erase.
int run_actor_control(const cluster_options& options, const std::string& verb);
int run_delete_kind(const cluster_options& options);
/// Lists what `caucus delete` would delete.
int run_delete_dry_run(const cluster_options& options);
inline constexpr const char* deleted_parts =
  "its actors, timers, undelivered messages and dead letters, its log, and all its snap-* files in "
  "the data directories, also those that you have copied there";
int run_keep_state(const cluster_options& options);
int run_skip(const cluster_options& options);
int run_snapshot_kind(const cluster_options& options);

} // namespace caucus_tool
