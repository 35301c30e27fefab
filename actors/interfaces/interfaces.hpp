#pragma once

// Every message between Caucus's own actors, and every actor's interface; those of its storage are
// in storage_interfaces.hpp. All are local to the process: none of these actors is ever published.

#include "actors/interfaces/caller.hpp"
#include "actors/interfaces/direct_address.hpp"
#include "actors/interfaces/leader_work.hpp"
#include "actors/interfaces/machine_image.hpp"
#include "actors/interfaces/pending_status.hpp"
#include "actors/interfaces/snapshot_plan.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/messages.hpp"
#include "caucus/options.hpp"
#include "persistence/log/wal_recovery.hpp"
#include "raft/core_options.hpp"
#include "raft/input.hpp"
#include "raft/ready.hpp"
#include "transport/transport.hpp"

#include <functional>
#include <memory>
#include <vector>

namespace caucus {

// -- to a replica
// -----------------------------------------------------------------------------------

/// A tick of the node's one timer. One that doesn't count is for what waits beside the core.
struct group_tick {
  bool counts = true;
};

/// Messages of one peer. `credit` is given back when they are done.
struct group_received {
  node_id from;
  std::vector<raft::message> messages;
  std::shared_ptr<void> credit;
};

/// All batches up to this one are durable.
struct group_persisted {
  persist_seq upto;
};
/// The machine has executed everything up to here.
struct group_applied {
  index_t upto;
};
/// What the machine of a shard has made of its leader's commands.
struct group_outcomes {
  std::shared_ptr<std::vector<leader_outcome>>
    all; ///< Shared because CAF wants messages to be copyable.
};

/// Entries that the core asked for; empty if they couldn't be read.
struct group_log_read {
  raft::log_read_done done;
};
/// What was sent to the peer may be lost: its connection ended, or its queue is full.
struct group_peer_down {
  node_id peer;
  bool is_gone = false; ///< See `raft::peer_gone`.
};
/// It is connected again.
struct group_peer_up {
  node_id peer;
};
/// The machine's state after `index`; null if it has no snapshots, an error if it has none now.
struct group_view {
  index_t index;
  int64_t wall_ns = 0; ///< Of that entry.
  result<std::shared_ptr<const machine_image>> image;
  bool is_wrong = false; ///< The machine knows that its state differs from the leader's.
  /// The state's size, if the database has it now. There may be no image then.
  std::optional<uint64_t> saved_bytes{};
};
/// From now on, the machine saves its state in the database.
struct group_state_saved {};
/// INTERNAL: time to see whether the snapshot files that were made on demand are still needed.
struct group_look_at_files {};
/// A snapshot of this group is durable, or why not.
struct group_snapshot_made {
  result<made_snapshot> made;
};
/// A peer's snapshot of this group is whole and durable here.
struct group_snapshot_received {
  persistence::kept_snapshot got;
};
/// What became of a snapshot for a peer.
struct group_snapshot_sent {
  node_id to;
  bool ok = false;
};
/// One of the group's snapshots is damaged, or the disk can't read it.
struct group_snapshot_damaged {
  raft::entry_id last;
  error reason;
};
/// The log knows durably of a snapshot.
struct group_marked {
  raft::entry_id last;
};
/// The log's oldest segment has entries of this group up to `last`: a snapshot beyond them would
/// let them go.
struct group_make_snapshot {
  index_t last;
  bool can_wait = false; ///< For a peer that needs these entries.
};
/// The node is stopping. The replica holds `ticket` until it has made a snapshot, or has failed to.
struct group_final_snapshot {
  std::shared_ptr<void> ticket;
};
/// The outcome of a comparison with the other replicas.
struct group_compared {
  index_t newest;           ///< The last entry that this replica had executed then.
  std::string difference{}; ///< For people. Empty if the state is that of a majority.
  bool must_replace_state = false;
};
/// The node knows more of itself or of its cluster (`own_past`, `feature_gate`).
struct group_node_news {};
/// The group's settings have changed.
struct group_reconfigured {
  std::shared_ptr<const node_options> options;
  raft::core_options core;
};
/// The catalog has chosen this replica as a founder, as in `raft::found_group`.
struct group_found {
  membership::configuration members{};
  bool leads_first = false;
  /// Until the next such message commands wait: the catalog hasn't marked the group yet.
  bool holds_commands = false;
};
/// The catalog has the group on other nodes, and this one won't ask to be added.
struct group_left_out {};
/// INTERNAL: ends the current batch of inputs with one ready.
struct group_flush {};
/// The replica can't go on: it answers what waits, keeps telling its status, and does nothing else.
/// With `node_stopped` it ends.
struct group_fault {
  error reason;
  bool is_of_command = false; ///< The state machine threw while it executed a command.
};
using replica_actor =
  with_one_way<group_actor, group_tick, group_received, group_persisted, group_applied,
               group_outcomes, group_log_read, group_peer_down, group_peer_up, group_view,
               group_snapshot_made, group_snapshot_received, group_snapshot_sent,
               group_snapshot_damaged, group_marked, group_make_snapshot, group_state_saved,
               group_look_at_files, group_node_news, group_found, group_left_out, group_flush,
               group_reconfigured, group_compared, group_final_snapshot, group_fault>;

/// Is told what happens to the node's replicas, on their threads.
class replica_observer {
public:
  virtual void on_elected(const std::string& group, uint64_t generation) = 0;
  virtual void on_failed(const std::string& group, uint64_t generation) = 0;

protected:
  ~replica_observer() = default;
};

// -- to a dispatcher
// --------------------------------------------------------------------------------

/// Messages of one frame, for any of the dispatcher's groups. `credit` is given back when they are
/// done.
struct dispatch_received {
  node_id from;
  std::vector<transport::routed_message> messages;
  std::shared_ptr<void> credit;
};
/// An item of a list: one replica's message.
template <class Message>
struct for_replica {
  replica_actor replica;
  Message message;
};
/// What one sync has made durable.
struct dispatch_persisted {
  std::vector<for_replica<group_persisted>> all;
};
/// The replicas to which this tick of the node's timer is due.
struct dispatch_ticks {
  std::vector<for_replica<group_tick>> all;
};
/// INTERNAL: ends the worker's turn, and sends what the replicas have put into their outbox.
struct dispatch_flush {};

using dispatcher_actor = one_way_actor<dispatch_received, dispatch_persisted, dispatch_flush,
                                       dispatch_ticks, group_peer_down, group_peer_up>;
using received_address = direct_address<dispatcher_actor, dispatch_received>;
using persisted_address = direct_address<dispatcher_actor, dispatch_persisted>;

// -- to a machine
// -----------------------------------------------------------------------------------

/// A caller whose command is in the log and waits to be executed.
struct waiting_caller {
  index_t index;
  caller who;
  int64_t asked_ns = 0; ///< When the command came here, by the actor system's clock.
};

/// Committed entries in log order and who waits for them, ascending by index.
struct machine_work {
  std::vector<raft::entry_ptr> entries;
  std::vector<waiting_caller> callers;
  bool must_acknowledge = false; ///< The replica wants to hear when these and all before are done.
  std::optional<leader_work> led{}; ///< Only for a shard.
};

/// Shared because CAF wants messages to be copyable; never used by two.
struct machine_apply {
  std::shared_ptr<machine_work> work;
};

/// The machine adds its part and answers the asker.
struct machine_status {
  std::shared_ptr<pending_status> asked; ///< Shared because CAF wants messages to be copyable.
};

/// What somebody wants to know.
struct question {
  shared_bytes payload;
  caller who;
  index_t floor{}; ///< Any state from this index on may answer it.
};

/// Queries whose time has come: what they must see was handed to the machine before.
struct machine_query {
  std::shared_ptr<std::vector<question>> all; ///< Shared because CAF wants messages to be copyable.
};

/// Asks for a view of the state, once everything handed out before is applied: `group_view`.
struct machine_take_view {
  bool may_save = false;   ///< A shard's state may go to the database,
  bool needs_image = true; ///< and that is enough unless this is set.
};

/// The state becomes that of a snapshot that ends at `last`; `open` runs on the machine's thread.
/// Acknowledged like entries.
struct machine_restore {
  raft::entry_id last;
  int64_t wall_ns = 0; ///< Of that entry.
  /// Null: it is the state that the start has found in the database.
  std::function<result<std::unique_ptr<snapshot_source>>()> open;
  /// Called if the disk is too full for the state. May block, and returns whether to try again.
  std::function<bool()> await_room{};
};

/// Wants to hear what is executed from now on.
struct machine_listen {
  command_listener who;
};

/// The node's memory is short, and this machine holds much of it.
struct machine_release_memory {};

/// INTERNAL: an export may have been abandoned.
struct machine_drop_copies {};

/// Comes behind everything there is to apply.
struct machine_stop {};

using machine_actor =
  one_way_actor<machine_apply, machine_query, machine_status, machine_take_view, machine_restore,
                machine_listen, machine_release_memory, machine_drop_copies, machine_stop>;
using machine_starter = std::function<machine_actor(const replica_actor&, index_t replay_until)>;

// -- to the transport
// -------------------------------------------------------------------------------

/// What one sender has for the peers.
struct transport_send {
  group_id group;
  std::vector<raft::envelope> messages;
};
/// What groups have for one peer, in the order in which they sent it.
struct peer_messages {
  node_id to;
  std::vector<transport::routed_message> messages;
};
/// What the groups of a worker have sent in one turn.
struct transport_send_all {
  std::vector<peer_messages> all;
};
/// INTERNAL: hands each peer's batch to its connection.
struct transport_flush {};

using transport_actor = one_way_actor<transport_send_all, transport_send, transport_flush>;
using transport_address = direct_address<transport_actor, transport_send_all>;

// -- to the pulse
// -----------------------------------------------------------------------------------

/// INTERNAL: the node's one timer.
struct pulse_tick {};

using pulse_actor = one_way_actor<pulse_tick>;

// -- to a peer link
// ---------------------------------------------------------------------------------

/// The connection stands: both sides agreed.
struct link_up {
  transport::node_identity peer;
};
/// There is no connection: it ended, or none could be made. Comes again with every try. `claimed`
/// is whom a stranger claimed to be, else the peer.
struct link_down {
  node_id claimed;
  error reason;
};
/// The peer, or a stranger that claims to be `claimed`, said hello and isn't let in.
struct link_refused {
  node_id claimed;
  error reason;
};

/// The peer's port refuses connections. Comes again with every try.
struct link_gone {};

using peer_link_actor = one_way_actor<link_up, link_down, link_gone, link_refused>;

// -- to the node
// ------------------------------------------------------------------------------------

/// The log can't be written any more: all groups of the node stop.
struct node_wal_failed {
  error reason;
};
/// An actor that the node can't live without was spawned: watch it.
struct node_watch {
  caf::strong_actor_ptr who;
  std::string name;
};
/// A replica was spawned: watch it. Its death ends its group on this node and nothing else.
struct node_watch_replica {
  replica_actor who;
  group_id group;
};
/// A replica can't go on: nobody gets anything of its group on this node any more.
struct node_group_failed {
  group_id group;
  error reason;
};
/// A group has these members from now on: the node has to be connected to all of them, and to
/// those whom it has again if the configuration in force is undone.
struct node_members {
  group_id group;
  membership::configuration_ptr in_force;
  membership::configuration_ptr committed;
  bool is_catalog = false;
};
/// A peer has said which feature level it speaks.
struct node_level_heard {};
/// INTERNAL: no group has needed the peer for a while; void if one has again since.
struct node_drop_peer {
  node_id peer;
  uint64_t ticket = 0;
};
/// INTERNAL: time to see which peers no group needs any more.
struct node_find_unneeded {};
/// INTERNAL: the peer was told long enough that nobody needs it.
struct node_let_in {
  node_id peer;
};
/// The cluster has removed this peer for good, or a recovered catalog lists it again.
struct node_ban {
  node_id peer;
  bool is_lifted = false;
};
/// A node at one of the addresses of `--join-at` says that the peer is here.
struct node_place_heard {
  node_id peer;
  endpoint address;
};
/// INTERNAL: former peers have had the time to dial this node.
struct node_listened {};
/// The node is stopping on purpose: deaths from now on are expected.
struct node_stopping {};

using node_actor =
  one_way_actor<node_wal_failed, node_watch, node_watch_replica, node_group_failed, node_members,
                node_level_heard, node_drop_peer, node_find_unneeded, node_let_in, node_ban,
                node_listened, node_stopping, node_place_heard>;

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_actors, 400)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_tick)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_received)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_persisted)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_applied)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_log_read)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_peer_down)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_peer_up)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_view)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_snapshot_made)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_snapshot_received)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_snapshot_sent)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_snapshot_damaged)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_marked)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_make_snapshot)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_state_saved)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_look_at_files)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_node_news)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_flush)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_fault)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_apply)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_query)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_status)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_take_view)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_restore)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_listen)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_release_memory)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_drop_copies)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::machine_stop)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::transport_send)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::transport_flush)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::pulse_tick)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::link_up)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::link_down)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::link_gone)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::link_refused)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_wal_failed)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_watch)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_watch_replica)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_group_failed)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_members)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_level_heard)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_drop_peer)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_find_unneeded)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_let_in)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_stopping)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_ban)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_found)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_left_out)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::node_listened)
CAUCUS_LOCAL_MESSAGE(caucus_actors, caucus::group_reconfigured)
CAUCUS_END_LOCAL_MESSAGES(caucus_actors)

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_lists, 740)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::dispatch_received)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::dispatch_persisted)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::dispatch_ticks)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::dispatch_flush)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::transport_send_all)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::node_place_heard)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::group_compared)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::group_final_snapshot)
CAUCUS_LOCAL_MESSAGE(caucus_lists, caucus::group_outcomes)
CAUCUS_END_LOCAL_MESSAGES(caucus_lists)
