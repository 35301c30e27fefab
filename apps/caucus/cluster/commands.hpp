#pragma once

#include "apps/caucus/cluster/cluster_line.hpp"

namespace caucus_tool {

// Each returns the exit status (command.hpp), or throws `failure`.

/// The nodes, and the groups in trouble.
int run_status(const cluster_line& x);
/// All groups of a node.
int run_groups(const cluster_line& x);
int run_members(const cluster_line& x);
/// `kind`: as the nodes' page for changes calls it.
int run_change(const cluster_line& x, const char* kind);
int run_transfer(const cluster_line& x);
int run_step_down(const cluster_line& x);
int run_why(const cluster_line& x);
/// 0: yes; 1: no. Fails with 3 if the node doesn't say.
int run_may_stop(const cluster_line& x);
int run_log_level(const cluster_line& x);
int run_snapshot(const cluster_line& x);
/// Writes a group's newest state as a file.
int run_backup(const cluster_line& x);
/// Checks backups and prints the commands that begin a cluster with them.
int run_restore(const cluster_line& x);
/// Brings backups of placed groups into a cluster that runs.
int run_group_restore(const cluster_line& x);
/// Founds a cluster of the nodes that wait for it.
int run_init(const cluster_line& x);
/// Lets a lost group, or the catalog, go on from its newest replica.
int run_group_recovery(const cluster_line& x);
/// Compares who is left after the loss of a majority, and makes one of them the only member.
int run_recover(const cluster_line& x);
/// The nodes as the catalog has them.
int run_nodes(const cluster_line& x);
/// The groups of all nodes.
int run_all_groups(const cluster_line& x);
/// `verb`: drain, leave, remove or keep. Tells the progress until the node is empty.
int run_node_wish(const cluster_line& x, const std::string& verb);
/// `verb`: begin, configure, close or delete.
int run_group_wish(const cluster_line& x, const std::string& verb);
/// Shows the nodes' shares and the plan, or pauses and resumes the balancing.
int run_balance(const cluster_line& x);
/// Which node runs which version of each kind, and what an upgrade waits for.
int run_kinds(const cluster_line& x);
/// Switches to a version that was deferred.
int run_upgrade(const cluster_line& x);
int run_cluster_backup(const cluster_line& x);
/// The kinds of named actors, and the messages between actors.
int run_actors(const cluster_line& x);
int run_dead_letters(const cluster_line& x);
/// Sends an exposed message to an actor, or follows a query.
int run_call(const cluster_line& x);
int run_show_state(const cluster_line& x);
/// Prints what changes, until it is ended.
int run_watch(const cluster_line& x);

} // namespace caucus_tool
