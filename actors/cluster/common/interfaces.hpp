#pragma once

// The messages between the cluster's actors, and each actor's interface. All are local to the
// process. docs/architecture.md shows who talks to whom.

#include "actors/cluster/common/cluster_reports.hpp"
#include "actors/cluster/common/rpc_messages.hpp"
#include "actors/cluster/health/availability.hpp"
#include "actors/cluster/health/stop_advice.hpp"
#include "actors/cluster/records/commands.hpp"
#include "actors/cluster/rules/recovery_choice.hpp"
#include "actors/cluster/rules/replica_choice.hpp"
#include "actors/interfaces/storage_interfaces.hpp"
#include "actors/outside/http_client.hpp"
#include "actors/reports/actor_board.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus::cluster {

/// The response to every request here. An error's code says whether the request may have been
/// executed.
template <class T>
struct reply {
  result<T> value;
};
template <class T>
using replies = caf::result<reply<T>>;
template <class T>
using callback = std::function<void(result<T>)>;

// -- to several actors --------------------------------------------------------------------------

/// Once a tick, from `catalog_replica`.
struct cluster_tick {};
/// The node's copy of the catalog has changed: its nodes, its status, or these groups.
struct catalog_changed {
  std::vector<std::string> groups{};
  bool is_everything = false; ///< Any group may have.
};
/// INTERNAL: a timer of the receiver itself.
struct wake_up {
  std::string group{};
};
/// What the log has of a replica, once `replica_storage` has written what was asked for.
struct replica_stored {
  persistence::recovered_group stored;
  wal_release::fate fate = wal_release::fate::kept;
};

// -- rpc_endpoint -------------------------------------------------------------------------------

/// A call to a node, which may be this one.
struct rpc_request {
  uint64_t to = 0;
  call what{};
  int64_t timeout_ns = 0;
};

using rpc_actor = interface<replies<call_answer>(rpc_request), caf::result<void>(group_received),
                            caf::result<void>(wake_up)>;

// -- request_router -----------------------------------------------------------------------------

/// The way from one caller to one group. Only the router changes it.
struct route {
  std::string name{};
  uint64_t incarnation = 0;
  /// What the group has to understand. Empty for another program's client, which checks that and
  /// closes its sessions itself.
  std::span<const handler_row> messages{};
  /// The cluster's own route, to the group's leader. It also reaches a closed group.
  bool is_internal = false;
  replica_choice replica{};
  int64_t timeout_ns = 0;           ///< Grows while replicas take longer.
  std::vector<uint64_t> sessions{}; ///< The newest.
  /// Of the term of its first entry. Another epoch shows a recovery, even while this node's copy of
  /// the catalog doesn't.
  std::optional<uint64_t> epoch{};
  bool has_seen_recovery = false;
  caf::strong_actor_ptr shortcut{}; ///< A `local_shortcut`; null for the cluster's own routes.
};
struct routed_request {
  std::shared_ptr<route> by;
  call_request what{};
};
/// Nobody holds the route's handle any more.
struct route_closed {
  std::shared_ptr<route> by;
};

/// A `local_shortcut` that was idle has requests, which need timeouts.
struct shortcut_used {
  caf::strong_actor_ptr shortcut;
};

using router_actor =
  interface<replies<call_answer>(routed_request), caf::result<void>(route_closed),
            caf::result<void>(shortcut_used), caf::result<void>(cluster_tick),
            caf::result<void>(catalog_changed), caf::result<void>(wake_up)>;

// -- catalog_replica ----------------------------------------------------------------------------

/// Opens the replica that the log has, if any, and starts the ticks.
struct catalog_start {
  std::optional<persistence::recovered_group> stored{};
  std::set<group_id> nameless{}; ///< Groups that are damaged so badly that their names are lost.
};
/// Creates the replica. With `voters` it may be one of the catalog's founders.
struct catalog_found {
  discovery_answer first;
};
/// Answered with the verdict's number once the copy shows what the command did. Sent only once.
struct catalog_command {
  std::variant<revision_query, found_cluster, node_command, group_command, member_reports,
               replica_reports>
    what;
};
/// Makes this node the catalog's only voter.
struct catalog_recovery {
  node_set gone{};
};

using catalog_replica_actor =
  interface<replies<uint64_t>(catalog_command), replies<uint64_t>(catalog_recovery),
            caf::result<void>(commands_executed), caf::result<void>(wake_up),
            caf::result<void>(catalog_start), caf::result<void>(catalog_found),
            caf::result<void>(replica_stored)>;

// -- catalog_discovery --------------------------------------------------------------------------

struct discovery_call {
  uint64_t from = 0;
  discovery_request what{};
};
/// A node that is alone needs no catalog before somebody uses it.
struct catalog_wanted {};

using discovery_actor =
  interface<replies<call_answer>(discovery_call), caf::result<void>(cluster_tick),
            caf::result<void>(catalog_wanted)>;

// -- catalog_client -----------------------------------------------------------------------------

/// Asks for an open group's incarnation. Without a name it only brings the copy up to date.
struct lookup {
  std::string name{};
};
/// What a program or an operator wants of the catalog. It is repeated until its timeout.
struct catalog_request {
  std::variant<lookup, node_command, group_command> what;
  int64_t timeout_ns = 0;
};
/// Whether the catalog has heard of all groups that this node has.
struct groups_reported {
  bool are_all = false;
};

using catalog_client_actor =
  interface<replies<uint64_t>(catalog_request), caf::result<void>(cluster_tick),
            caf::result<void>(catalog_changed), caf::result<void>(groups_reported)>;

// -- node_reporter, replica_manager -------------------------------------------------------------

struct kind_offered {
  std::string kind;
  handler_table table;
};
/// The program is too old for this kind, so the node mustn't be given its replicas.
struct kind_withdrawn {
  std::string kind;
};
/// The placed groups that the log has, and the ids of those that were deleted on this node.
struct replicas_recovered {
  std::vector<persistence::recovered_group> stored{};
  std::set<group_id> deleted{};
};
/// A replica on this node has become its group's leader.
struct replica_elected {
  std::string name;
};
/// A replica on this node has stopped for a fault.
struct replica_failed {
  std::string name;
  bool is_cause_removed = false; ///< By `caucus skip`, so one more attempt is due.
};
/// The catalog has recorded a generation that begins with this file of the data directory.
struct replica_import {
  std::string name;
  uint64_t generation = 0;
  std::string file;
};

using reporter_actor = one_way_actor<cluster_tick, catalog_changed, kind_offered, kind_withdrawn>;
using replica_manager_actor =
  one_way_actor<catalog_changed, cluster_tick, replica_elected, replica_stored, wake_up,
                kind_offered, replicas_recovered, replica_import, replica_failed>;

// -- group_founder ------------------------------------------------------------------------------

/// The program has opened a replica of one of its own groups.
struct own_group_opened {
  std::string name;
  uint64_t generation = 0;
  bool has_members = false; ///< Its descriptor names voters, and it hasn't forgotten a vote.
  bool is_new = false;      ///< The data directory has never had the group.
};

using founder_actor =
  one_way_actor<cluster_tick, catalog_changed, own_group_opened, replica_elected>;

// -- kind_founder -------------------------------------------------------------------------------

/// The program offers named actors. The command creates their shards if the cluster has none.
struct shards_wanted {
  group_command command;
};
/// Answered with the number of shards, once the node's copy of the catalog has the kind.
struct shards_awaited {
  std::string kind;
};

using kind_founder_actor =
  with_one_way<interface<replies<uint64_t>(shards_awaited)>, shards_wanted, cluster_tick>;

// -- message_relay ------------------------------------------------------------------------------

/// A replica on this node has new messages for other groups.
struct messages_waiting {
  std::weak_ptr<actor_gauge> sender;
};

using relay_actor = one_way_actor<messages_waiting, cluster_tick, wake_up>;

// -- call_runner --------------------------------------------------------------------------------

struct attempt_ended {
  uint64_t number = 0;
  outside::http_answer answer{};
};

using call_runner_actor = with_one_way<relay_actor, attempt_ended>;

// -- replica_comparer ---------------------------------------------------------------------------

using comparer_actor = one_way_actor<wake_up>;

// -- placement_controller -----------------------------------------------------------------------

using controller_actor = one_way_actor<cluster_tick, catalog_changed, wake_up>;

// -- balancer -----------------------------------------------------------------------------------

/// Plans a round without taking a step.
struct balance_request {};

using balancer_actor =
  interface<replies<call_answer>(load_query), replies<balance_report>(balance_request),
            caf::result<void>(cluster_tick)>;

// -- upgrade_coordinator ------------------------------------------------------------------------

struct kinds_request {};
/// An operator allows the switch. Answered with the version.
struct upgrade_request {
  std::string key;
};
/// This node's replica of the group should switch at once, if it is behind. Without a group, only
/// the agreed versions have changed.
struct version_demanded {
  std::string group{};
  bool is_for_commands = false; ///< They wait, perhaps for the decision.
};

using upgrade_actor =
  interface<replies<kind_reports>(kinds_request), replies<uint64_t>(upgrade_request),
            caf::result<void>(cluster_tick), caf::result<void>(version_demanded)>;

// -- recovery_coordinator -----------------------------------------------------------------------

/// Goes on with a lost group, or with the catalog, from its best survivor.
struct recovery_request {
  std::string name;
  bool is_confirmed = false; ///< Otherwise it is a dry run.
};
/// A part of a backup. Answered with the number of bytes that the node has of it.
struct backup_part {
  uint64_t upload = 0; ///< Random, chosen by the sender.
  uint64_t offset = 0;
  std::string bytes{};
};
/// Begins a group with the backup that was uploaded. Answered with its incarnation.
struct import_request {
  group_command group;
  uint64_t upload = 0;
};

using recovery_actor = interface<replies<recovery_plan>(recovery_request),
                                 replies<uint64_t>(backup_part), replies<uint64_t>(import_request)>;

// -- health_monitor -----------------------------------------------------------------------------
// Each request is answered after all connected nodes have been asked again.

/// Answered with nothing if this node knows of no such group.
struct facts_request {
  std::string name;
};
/// The groups that aren't well: the worst first, and those alike by name.
struct trouble_request {
  health_state from = health_state::lost;
  std::string after{}; ///< The last name of the previous page, among the groups of `from`.
  size_t limit = 0;
};
struct trouble_list {
  std::optional<availability> catalog{};
  std::vector<std::pair<std::string, availability>> groups{};
};
struct stop_survey_request {
  stop_plan plan;
};

using health_actor = with_one_way<
  interface<replies<std::optional<group_facts>>(facts_request),
            replies<trouble_list>(trouble_request), replies<stop_survey>(stop_survey_request)>,
  catalog_changed, wake_up>;

// -- stop_coordinator ---------------------------------------------------------------------------

/// Whether this node, or a zone, may stop.
struct stop_question {
  stop_request request;
  uint64_t reserve_ms = 0; ///< How long a yes is reserved; 0: not at all.
  stop_risks of_links{};   ///< What the asker has found by connecting to the other nodes.
};
/// Ends a node's reservation, if it has one.
struct stop_cancellation {
  uint64_t node = 0;
};

using stop_actor = interface<replies<stop_advice>(stop_question),
                             replies<uint64_t>(stop_cancellation), caf::result<void>(cluster_tick)>;

} // namespace caucus::cluster

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_cluster, 700)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::reply<uint64_t>)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::reply<caucus::cluster::call_answer>)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::reply<caucus::cluster::recovery_plan>)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::cluster_tick)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_changed)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::wake_up)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::replica_stored)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::rpc_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::routed_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::route_closed)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::shortcut_used)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_start)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_found)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_command)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_recovery)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::discovery_call)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_wanted)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::catalog_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::groups_reported)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::kind_offered)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::replicas_recovered)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::replica_elected)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::replica_import)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::own_group_opened)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::recovery_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::backup_part)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::import_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::shards_wanted)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::shards_awaited)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::messages_waiting)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::kind_withdrawn)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::load_query)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::balance_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::reply<caucus::cluster::balance_report>)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::kinds_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::reply<caucus::cluster::kind_reports>)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::upgrade_request)
CAUCUS_LOCAL_MESSAGE(caucus_cluster, caucus::cluster::version_demanded)
CAUCUS_END_LOCAL_MESSAGES(caucus_cluster)

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_health, 780)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::replica_failed)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::facts_request)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::reply<std::optional<caucus::group_facts>>)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::trouble_request)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::reply<caucus::cluster::trouble_list>)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::stop_survey_request)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::reply<caucus::stop_survey>)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::stop_question)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::reply<caucus::stop_advice>)
CAUCUS_LOCAL_MESSAGE(caucus_health, caucus::cluster::stop_cancellation)
CAUCUS_END_LOCAL_MESSAGES(caucus_health)

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_outside, 559)
CAUCUS_LOCAL_MESSAGE(caucus_outside, caucus::cluster::attempt_ended)
CAUCUS_END_LOCAL_MESSAGES(caucus_outside)
