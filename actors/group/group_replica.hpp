#pragma once

#include "actors/group/group_events.hpp"
#include "actors/group/group_outbox.hpp"
#include "actors/group/leader_search.hpp"
#include "actors/group/passed_handover.hpp"
#include "actors/group/pending_proposals.hpp"
#include "actors/group/pending_queries.hpp"
#include "actors/group/replica_report_state.hpp"
#include "actors/group/replica_snapshots.hpp"
#include "actors/group/session_room.hpp"
#include "actors/group/shard_leadership.hpp"
#include "actors/outcomes/crash_report.hpp"
#include "actors/peers/peer_context.hpp"
#include "actors/reports/group_time.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/skips/execution_record.hpp"
#include "actors/storage/storage_context.hpp"
#include "actors/workers/on_worker.hpp"
#include "actors/workers/thrown.hpp"
#include "raft/core.hpp"
#include "raft/history_conflict.hpp"
#include "raft/session_command.hpp"

#include <set>

namespace caucus {

/// The shell around one replica's core: turns messages into inputs, executes each ready, and keeps
/// who waits for what. All inputs that queued up meanwhile share one ready. Lives on a Caucus
/// worker.
class group_replica final : public on_worker<replica_actor::base> {
public:
  struct setup {
    std::shared_ptr<admission> room;
    std::shared_ptr<group_time> time;
    std::shared_ptr<group_outbox> outbox; ///< Shared by the replicas of one worker.
    caf::strong_actor_ptr handle;         ///< Whom outsiders know.
    bool leads_first = false; ///< Of a new group: it doesn't wait for an election timeout.
    /// It took the place of a replica in the same data directory. Only its leader lets it vote.
    bool is_successor = false;
    /// It isn't a member yet, but the catalog may make it one. So its callers wait.
    bool awaits_catalog = false;
    bool is_shard = false;
    persistence::group_identity descriptor;
    raft::core core;
    boot_count boot;                                ///< The node's start that this is.
    boxed<membership::configuration> first_members; ///< Only if the log doesn't have the group yet.
    raft::entry_id recovered_last;
    boxed<persistence::kept_snapshot> loaded; ///< That the machine begins with.
    index_t damaged_end; ///< Of the newest snapshot that the log knows, if it is damaged; else 0.
    machine_starter spawn_machine;
    /// The node's counters. The catalog's replica gets separate ones, which no page shows.
    std::shared_ptr<node_metrics> metrics;
    replica_observer* observer = nullptr;                  ///< May be null. Outlives the replica.
    std::shared_ptr<const skips::execution_record> record; ///< May be null.
  };

  /// What only the constructor reads.
  struct beginning {
    const node_options* options = nullptr;             ///< With the group's own settings.
    std::vector<persistence::kept_snapshot> snapshots; ///< Newest first; the log knows them.
    snapshot_schedule::backlog backlog;                ///< Behind `setup::loaded`.
  };

  group_replica(caf::actor_config& cfg, spelling::run_queue* home, setup how, beginning first,
                node_context_ptr node, peer_context_ptr peers, routing_context_ptr routing,
                report_context_ptr reports, storage_context_ptr storage);

  replica_actor::behavior_type make_behavior() override;
  const char* name() const override { return "group"; }
  void on_exit() override;
  resume_result resume(spelling::run_queue* host, size_t messages) override;

  // For the dispatcher (group_claims.cpp).

  /// Asks the CPU to load the replica. Reads nothing, so any thread may call it.
  void prefetch_object() noexcept;
  /// Claims the replica if it is idle and quick. One of the next three then has to follow.
  [[nodiscard]] bool try_claim_if_quick();
  /// These end the claim. `now` was read after the message had arrived.
  void handle_claimed(node_id from, std::span<transport::routed_message> messages,
                      const clock_reading& now) noexcept;
  void handle_claimed(const group_persisted& x, const clock_reading& now) noexcept;
  void handle_claimed(group_tick x, const clock_reading& now) noexcept;

private:
  // The behavior (group_behavior.cpp).
  static replica_actor::behavior_type shared_behavior();
  /// A handler that calls the member function `Handle`, guarded.
  template <class Message, auto Handle>
  static auto message_handler();
  /// The same for a request, which is answered later.
  template <class Message, auto Handle, class Answer>
  static auto request_handler();

  // Claims (group_claims.cpp).
  /// Whether the next message runs no code of the application but its logger. The application is
  /// called to spawn the machine, log an election and drop a snapshot's view.
  [[nodiscard]] bool is_quick() const noexcept {
    return machine_ && soft_.leader != node_id{}
           && (!snapshots_.is_making || snapshots_.awaits_sync);
  }
  template <class F>
  void run_for_dispatcher(const clock_reading& now, F&& work) noexcept;
  /// Asks the CPU to load what the replica's members point to.
  void prefetch_parts() const noexcept;

  // Inputs (group_replica.cpp).
  void on_single_command(command& asked);
  void on_command(command& asked, caller who);
  void on_cancel(const cancel& asked);
  void on_received_batch(group_received& batch);
  void on_flush(group_flush);
  void on_log_read(group_log_read& x);
  void on_node_news(group_node_news);
  void on_left_out(group_left_out);
  void on_fault(const group_fault& x);
  void on_command_batch(command_batch& asked);
  void on_received(node_id from, raft::message& body);
  void on_persisted(const group_persisted& x);
  void look_for_room();
  void on_found(const group_found& x);
  void on_reconfigured(const group_reconfigured& x);
  void refuse_held_if_late();
  void on_tick(group_tick x);
  /// Asks a change of members; a leader that sleeps wakes first, for only then it can tell who is
  /// there.
  void ask_awake(raft::input change);
  /// Tells the core what the node has learnt of itself and its cluster.
  void look_at_node();
  /// The node stops: gives leadership away when it is this group's turn (group_stopping.cpp).
  void note_stop();
  [[nodiscard]] led_groups::standing standing() const;
  void on_peer_down(group_peer_down x);
  void on_peer_up(group_peer_up x);
  /// Shows how far the last of the others is behind.
  void note_lag();
  /// Tells the timer what it is needed for.
  void note_needs();
  void on_status();
  void propose(raft::command body, pending_proposals::proposal who);
  void submit(request_id request, raft::command body);
  void compress_if_large(raft::command& body) const;
  void step(raft::input in);
  [[nodiscard]] caller single_caller(uint64_t payload_bytes);
  void read_clocks();
  void compare_clocks();

  /// Until when a caller waits who named this patience; 0: the node's default.
  [[nodiscard]] int64_t deadline_after(uint64_t timeout_ms) const;
  void refresh_now();
  /// Why the replica takes no command and no query now, if it doesn't.
  [[nodiscard]] std::optional<outcome> refusal() const;
  /// Its request's number, or nothing: then it was answered.
  std::optional<request_id> admit(pending_proposals::proposal who);

  // A shard's outcomes (group_outcomes.cpp).
  [[nodiscard]] bool logs_outcomes();
  /// Takes a command that the machine has to run before anything is appended. False for all others.
  bool run_first(request_id request, node_id asker, raft::command& body);
  void follow_leadership();
  void begin_round();
  [[nodiscard]] std::optional<leader_work> take_leader_work();
  void on_outcomes(group_outcomes& made);
  void append_outcome(const command_origin& origin, raft::command entry);
  void refuse_for_now(const command_origin& origin);
  /// At each tick, and when the feature level may have changed.
  void check_shard();
  /// Tells the leader of the calls that have ended this node's last process.
  void report_crashes();
  /// A peer needs them before it has a quorum with this replica, because it answers queries itself.
  void warn_of_crashes(node_id peer);
  void warn_of_crash(node_id peer, const outcomes::crash_report& report);
  /// While this process is ending with a call of this shard.
  void warn_of_fatal_call();
  void heed_crash(const raft::command& forwarded);

  // Requests that aren't commands (group_requests.cpp).
  void on_open_session(const open_session& asked);
  void on_close_session(const close_session& asked);
  void propose_session_command(session_id session, const raft::session_command& what, caller who);
  void on_query(query& asked);
  void on_query_batch(query_batch& asked);
  void ask(std::vector<question> all, freshness how, uint64_t at_least, uint64_t timeout_ms);
  void on_change_members(const change_members& asked);
  void on_members(members_request);
  [[nodiscard]] group_members tell_members() const;
  [[nodiscard]] group_status tell_status() const;
  /// Tells the handle how things stand, for those who ask once this is gone.
  void leave_word();
  void answer_queries();

  // Another leader (group_handovers.cpp).
  void on_transfer(const transfer_leadership& asked);
  void on_step_down(const step_down& asked);
  void pass_to_leader(request_id request, const passed_handover& wish);
  /// What another node was asked for is ours to do; false if it's something else, or we don't lead.
  bool take_passed_on(node_id from, const raft::forward_proposal& x);
  /// Of what we have passed on: the leader is lost, and the next one tells whether that was wished.
  bool waits_for_leader(request_id request, outcome& refused);
  void settle_passed_on();

  // Snapshots (group_snapshots.cpp, group_transfers.cpp).
  [[nodiscard]] snapshot_group named_group() const;
  void on_take_snapshot(const take_snapshot&);
  void on_snapshot_wanted(const group_make_snapshot& x);
  void on_final_snapshot(const group_final_snapshot& x);
  void on_snapshot_sent(const group_snapshot_sent& x);
  void on_read_snapshot(const read_snapshot& asked);
  void make_snapshot_if_due();
  /// A new replica gets a snapshot if there is one, because its program may have changed.
  void withhold_entries(std::vector<raft::envelope>& messages);
  void compact_to_newest_snapshot();
  /// A peer that lacks an entry with a skipped call gets a snapshot, because it may not know of the
  /// skip (ADR 0059).
  void withhold_skipped_entries(std::vector<raft::envelope>& messages);
  void make_snapshot();
  void answer_if_full();
  void on_view(const group_view& x);
  void on_snapshot_made(const group_snapshot_made& x);
  void forget_file(raft::entry_id last);
  /// Tells the log of one that is durable, and that it needs to begin after `begins_after` only.
  void mark(persistence::kept_snapshot durable, const raft::snapshot_boundary& begins_after);
  void on_marked(const group_marked& x);
  void on_snapshot_damaged(const group_snapshot_damaged& x);
  void on_snapshot_received(const group_snapshot_received& x);
  void keep(persistence::kept_snapshot newest);
  [[nodiscard]] outcome newest_snapshot() const;
  void end_snapshot(const outcome& told);
  void send_snapshot(const raft::snapshot_wanted& wanted);
  /// `log_restart`: the batch with which the log begins anew.
  persistence::kept_snapshot restore(raft::entry_id last, persist_seq log_restart);
  void regain_state(raft::entry_id last);
  /// Before any entry behind it the machine has loaded it.
  persistence::kept_snapshot load_received(raft::entry_id last);
  void forget_superseded();
  void load_snapshot(const persistence::kept_snapshot& from);

  // A state in the database (group_saved_state.cpp).
  void on_state_saved(group_state_saved);
  /// Whether each snapshot is a file too.
  [[nodiscard]] bool keeps_files() const;
  /// False if the change would leave one voter whose database may be damaged. If that is this one,
  /// it begins to write a file, which reads all records.
  [[nodiscard]] bool has_checked_last_copy(const membership::change_request& change);
  /// After a change of the members, the snapshots, or where the state is.
  void review_schedule();
  /// Whether the newest snapshot is a file where it should be in the database, or the reverse.
  [[nodiscard]] bool is_newest_misplaced(bool needs_file);
  [[nodiscard]] bool has_peer_behind(index_t last) const;
  /// Asks for the database's flush if somebody waits for it.
  void hurry_sync();
  /// Takes the file of a snapshot that the database has too, unless the group keeps files.
  void take_extra_file(made_snapshot& made);
  void add_extra_file(replica_snapshots::extra_file added);
  /// The database has made the files of the kept snapshots needless.
  void drop_kept_files();
  void drop_extra_files(raft::entry_id but = {});
  /// The newest snapshot with its bytes that ends at `at_least` or later, or null.
  const persistence::kept_snapshot* find_for_peer(index_t at_least);
  /// The same, but instead of null it also begins to make one.
  const persistence::kept_snapshot* find_or_make_file(index_t at_least);
  const persistence::kept_snapshot* find_for_reader(index_t last);
  void keep_for_callers();
  void on_look_at_files(group_look_at_files);

  // A state that differs from that of other replicas (group_healing.cpp).
  void on_compared(const group_compared& x);
  void set_aside(const group_view& x);
  void on_set_aside(const result<made_snapshot>& made);
  /// Call this when a peer's snapshot is loaded.
  void end_healing(index_t loaded);

  // Who listens (group_telling.cpp).
  void on_listener(const leader_listener& listener);
  void on_events_wanted(const group_listener& listener);
  void on_commands_wanted(const command_listener& listener);
  void publish(term_t term, node_id leader);
  /// Tells the node whether the group can serve anybody here.
  void note_lack();
  /// Whether this replica looks for a leader, or leads and waits for a majority to catch up.
  [[nodiscard]] bool awaits_leader(const raft::core_standing& core) const;
  /// Tells the node what the health of the group is judged by, if that has changed.
  void report_facts();
  /// Tells who listens what isn't known to them yet, if they have heard the last.
  void tell_events(bool with_commits = false);

  // While nobody leads, and when somebody is refused (group_waiting.cpp).
  [[nodiscard]] std::string describe_wait() const;
  void look_for_silent_peers();
  /// `wait`: what `describe_wait` says, once it was asked.
  [[nodiscard]] outcome explain(const raft::refused_proposal& x,
                                std::optional<std::string>& wait) const;

  // The ready (group_ready.cpp).
  void flush();
  void execute(raft::ready& todo);
  void announce_members();
  /// For the cluster's directory.
  void report_members();
  void announce(const raft::soft_state& changed);
  void settle(const raft::ready& todo);
  void apply(std::vector<raft::entry_ptr> committed);
  void hand_to_machine(machine_work work);
  void acknowledge_applied();
  void on_applied(const group_applied& x);
  void mind_lost_peers();
  /// Sends the log a message that arrives behind this replica's earlier appends.
  template <class Message>
  void tell_log(Message what) {
    how_.outbox->flush_log();
    send(storage_->wal, std::move(what));
  }
  /// A peer's directory may have been replaced while this node was away.
  void heed_notices(const std::vector<raft::entry_ptr>& appended);
  void note_vote();
  machine_actor& machine();
  [[nodiscard]] group_board& board() const {
    return reports_->board_for(how_.descriptor.generation);
  }
  /// The catalog is in no list, count or log line about the program's groups.
  [[nodiscard]] bool is_shown() const { return !is_catalog(how_.descriptor.generation); }

  /// Stops this group on this node, visibly; the node and its other groups live on.
  void quarantine(error reason, bool is_of_command = false);
  void wake_others();
  template <class F>
  void guarded(F&& work);
  void take_turn();

  /// The `ready` that this thread's replicas use in turns.
  static thread_local boxed<raft::ready> spare_ready_;

  // What most messages need comes first, up to `how_.core`: `prefetch_object` loads it.
  node_context_ptr node_;
  peer_context_ptr peers_;
  routing_context_ptr routing_;
  report_context_ptr reports_;
  storage_context_ptr storage_;
  pending_proposals pending_;
  machine_actor machine_;
  machine_host* host_ = nullptr;    ///< The actor behind `machine_`.
  boxed<shard_leadership> leading_; ///< Only of a shard.
  group_board::gauge_ptr gauge_;    ///< What everybody may know at all times.
  raft::soft_state soft_;
  boxed<error> fault_;
  const uint64_t compress_bytes_min_;
  index_t handed_out_;                ///< The machine was given everything up to here.
  uint64_t unacknowledged_bytes_ = 0; ///< Given to it since it was last asked to tell.
  uint64_t input_bytes_ = 0;          ///< Since the last ready.
  uint32_t inputs_ = 0;
  tick_roster::needs told_needs_;
  bool is_leader_lost_ = false; ///< The link to it is, and it wasn't heard since.
  bool is_armed_ = false;
  bool awaits_machine_ = false;       ///< The machine may not have reached `handed_out_`.
  bool is_run_by_dispatcher_ = false; ///< The dispatcher has read the clocks already.
  bool is_time_read_ = false;         ///< `now_` is set for the current batch of inputs.
  bool holds_commands_ = false;
  enum class healing : uint8_t {
    none,
    setting_aside,
    awaiting_room,
    awaiting_snapshot
  } healing_ = healing::none;
  bool heals_after_snapshot_ = false;
  bool was_newcomer_ = false;
  bool knew_room_ = true;     ///< On the disk, as the core knows it.
  bool needs_report_ = false; ///< The facts that it has reported may change with the next ready.
  instant now_;               ///< Read once a batch of inputs.
  /// The same moment for those who wait: after a suspension they have as much patience as before.
  int64_t waited_ns_ = 0;
  tick_roster::place_ptr ticks_;
  std::vector<raft::input> asked_asleep_; ///< Changes of members, until the next tick.
  std::vector<raft::propose> held_; ///< While `holds_commands_`, for an election timeout at most.
  std::map<request_id, passed_handover> passed_on_; ///< Of `pending_`, for the leader to do.
  pending_queries queries_;
  replica_snapshots snapshots_;
  setup how_;

  std::shared_ptr<session_room> sessions_;
  std::set<leader_listener> listeners_;
  group_events events_;
  leader_changed published_;
  leader_search search_;
  replica_report_state reported_;
  membership::configuration_ptr members_; ///< In force.
  boxed<std::string> difference_;         ///< How its state differs from that of other replicas.
  index_t state_loaded_at_; ///< Comparisons of earlier entries concern a state that is gone.
  uint32_t held_ticks_ = 0;
  uint16_t eager_ticks_ = 0; ///< At which it has campaigned to be the first leader.
  std::optional<led_groups::standing> told_standing_;
  bool has_known_leader_ = false;
  bool is_retiring_ = false; ///< Its core was told to.
  bool was_demoted_ = false; ///< So it isn't a founder, if it began as a newcomer.
};

template <class F>
void group_replica::guarded(F&& work) {
  try {
    work();
    take_turn();
  } catch (const raft::history_conflict& conflict) {
    quarantine({errc::history_differs, conflict.what()});
  } catch (...) {
    quarantine({errc::invariant_violated, describe_thrown()});
  }
}

} // namespace caucus
