#pragma once

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/node_pages.hpp"
#include "actors/cluster/replica_host.hpp"
#include "actors/cluster/rpc_messages.hpp"
#include "actors/group/group_handle.hpp"
#include "actors/group/group_outbox.hpp"
#include "actors/group/machine_roster.hpp"
#include "actors/links/inbound.hpp"
#include "actors/messages/node_context.hpp"
#include "actors/node/actor_census.hpp"
#include "actors/node/runner_line.hpp"
#include "actors/node/startup/group_beginning.hpp"
#include "actors/node/startup/new_cluster.hpp"
#include "actors/node/startup/own_records.hpp"
#include "actors/node/startup/peer_places.hpp"
#include "actors/node/stop_deadline.hpp"
#include "actors/replicated/typed_handle.hpp"
#include "actors/workers/worker_watch.hpp"
#include "caucus/node.hpp"
#include "persistence/log/skipped_commands.hpp"
#include "persistence/log/wal.hpp"
#include "raft/core_options.hpp"
#include "transport/http/lone_port.hpp"

#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <thread>
#include <unordered_map>

namespace caucus {

namespace cluster {
class service;
} // namespace cluster
namespace gateway {
class actor_finder;
} // namespace gateway
class access_gate;
class waiting_node;

/// Everything one node owns, in the order in which it comes up and goes down. The only place that
/// decides on which thread an actor lives.
class node_runtime : public std::enable_shared_from_this<node_runtime>,
                     public cluster::replica_host {
public:
  static result<std::shared_ptr<node_runtime>> start(caf::actor_system& system,
                                                     const node_options& options,
                                                     std::shared_ptr<node_environment> environment);
  node_runtime(caf::actor_system& system, node_context_ptr context);
  ~node_runtime() override;

  result<group_actor> create_group(const std::string& name, const machine_factory& machine,
                                   bool has_own_thread = false);
  [[nodiscard]] result<group_actor> find_group(const std::string& name) const override;
  /// A handle of the type whose messages the table has; one that only says why, if it can't be
  /// opened.
  caf::strong_actor_ptr open_replicated(const std::string& name, const handler_table& table);
  /// See `node::snapshot`.
  shared_bytes read_state(const std::string& name, uint32_t version);

  // For the cluster (node_cluster.cpp).
  /// An error if the options keep the node below the directory's feature level.
  [[nodiscard]] result<cluster::service*> cluster_service() const;
  result<void> open_replica(persistence::recovered_group& stored, const opening& how) override;
  void close_replica(const std::string& name, std::function<void()> done) override;
  void reconfigure_replica(const std::string& name, const node_options& options) override;
  [[nodiscard]] handles find_replica(const std::string& name, uint64_t generation) const override;
  [[nodiscard]] std::map<std::string, uint64_t> busy_machines() const override {
    return machines_->at_work();
  }
  [[nodiscard]] bool is_ready() const override { return pages_.is_ready(); }

  /// See `node::stop`.
  void stop();
  result<void> stop(std::chrono::milliseconds limit);
  /// Its stop stands for a crash: no other node takes over before.
  void give_nothing_away() { context_->led.forgo(); }
  [[nodiscard]] node_health health() const;
  [[nodiscard]] const node_context& context() const noexcept { return *context_; }
  [[nodiscard]] caf::actor_system& system() const noexcept { return system_; }
  /// Those that the program has on the node's port.
  [[nodiscard]] unready_groups& unready() noexcept { return context_->unready; }
  [[nodiscard]] mounted_pages& mounted() noexcept { return pages_.mounted(); }
  [[nodiscard]] http::response metrics() { return pages_.metrics(); }
  [[nodiscard]] const node_pages& pages() const noexcept { return pages_; }

  /// A group's machine on its way to its actor. Shared because closures must be copyable.
  using new_machine = std::shared_ptr<std::unique_ptr<state_machine>>;

private:
  struct open_group {
    group_id group;
    group_actor handle;
    std::shared_ptr<admission> room;
    std::shared_ptr<const group_time> time;
    replica_actor replica;
    uint64_t generation = 0;
    spelling::run_queue* own_thread = nullptr; ///< Of its machine, if the group can be closed.
  };

  /// What a replica is made of.
  struct group_parts {
    persistence::recovered_group stored;
    group_beginning begin;
    new_machine machine;
    spelling::run_queue* machine_home = nullptr;
    const node_options& options;
    boot_count life; ///< Tells its requests from those of earlier replicas of the group here.
    bool is_new = false;
    bool leads_first = false;
    bool is_founder = false;     ///< It may vote with an empty log.
    bool awaits_catalog = false; ///< It is empty, and votes only if the catalog says so.
  };
  struct open_actor {
    caf::strong_actor_ptr handle; ///< A `typed_handle`.
    runner_actor runner;
    std::shared_ptr<admission> room;
    handler_table table;
  };

  /// `from`: what the cluster begins with, if anything.
  result<void> open_storage(backups& from);
  result<void> open_log(const persistence::wal_options& how, bool has_just_begun);
  void stage_founding(bool begins_empty, bool has_just_begun);
  void stage_initialized_cluster();
  result<void> rejoin_older_cluster(const persistence::wal_options& how);
  void continue_old_copy();
  result<void> open_peer_port();
  // With `join_at`, in place of `open_peer_port` and `open_storage` (node_joining.cpp).
  result<void> join();
  result<void> join_again(node_id self);
  result<void> listen_as_joined(const endpoint& before);
  result<void> take_answer(const cluster::join_answer& told);
  result<cluster::entry_answer> ask_for_id();
  result<void> open_all();
  result<void> start_actors();
  /// Gives peers the time to tell this node of its past, before the program can use it.
  void await_former_peers();
  /// Whether the catalog, not the list of founders, says who begins a new group of the program's.
  [[nodiscard]] bool leaves_founding_to_catalog() const;
  /// Sets the directory and the placed groups apart from those that the program opens.
  void sort_recovered();
  [[nodiscard]] peer_places first_peers() const;
  void spawn_cluster();
  void start_workers();
  void spawn_dispatchers();
  /// The node can't go on: all its groups are out of service, loudly. Any thread.
  void fail(const error& reason);
  /// One group can't: its replica is gone. Any thread.
  void fail_group(group_id group, const error& reason);
  /// Whoever monitors the replicated actor, if the group has one, hears of it. Any thread.
  void end_replicated(group_id group, const error& reason);
  transport::visitors visitors();
  /// Binds the address of `admin`, if it was given. Until the node has started it says so there.
  result<void> open_admin_port();
  void serve_control_api();
  std::shared_ptr<gateway::actor_finder> make_actor_finder();
  void add_link(node_id peer);
  void add_peer(node_id peer);
  /// Its link, which the caller ends; null if there is none.
  peer_link_actor remove_peer(node_id peer);

  /// The group's handle if it is open. Else the caller alone makes it and then gives up its claim;
  /// whoever else asks for the name meanwhile waits.
  result<std::optional<group_actor>> claim(const std::string& name);
  void give_up_claim(const std::string& name);
  /// What the log knew of the group at the start; null if it never was.
  persistence::recovered_group* recall(const std::string& name);
  /// Whether an operator wants the group to begin anew here; then nothing is known of it any more.
  bool begins_anew(const std::string& name, const error& why);
  [[nodiscard]] persistence::group_descriptor describe_new(const std::string& name) const;
  void warn_of_founders(const std::string& name, const std::set<node_id>& founders) const;
  /// Of a group that the log doesn't know: nothing. Warns of damaged snapshots.
  result<group_beginning> choose_beginning_of(const std::string& name);
  /// The application's part of making a group.
  static result<new_machine> run_factory(const std::string& name, const machine_factory& factory);
  /// Holding the lock.
  result<open_group*> add_group(group_parts parts);
  open_group spawn_group(group_parts parts);

  [[nodiscard]] raft::core_options options_of_core(const node_options& options, group_id group,
                                                   boot_count life, replica_uid replica) const;
  /// Of a replicated actor with this state.
  static uint64_t compare_entries(const node_options& options, const state_operations& state);

  /// Spawns on a worker (`home`), or wherever the system puts it.
  template <class Actor, class... Ts>
  auto spawn_on(spelling::run_queue* home, Ts&&... xs);
  /// Spawns with a thread of its own, for those that block; cooperative in simulations.
  template <class Actor, class... Ts>
  auto spawn_blocking(std::string thread_name, Ts&&... xs);
  [[nodiscard]] spelling::run_queue* consensus_home(uint64_t shard);
  /// The machines' common thread, or one of this machine alone.
  [[nodiscard]] spelling::run_queue* machine_home(bool is_own);

  /// In front of a group's handle, for the senders of typed messages.
  client_actor spawn_client(const group_actor& group, const node_options& options,
                            const version_gate& gate);
  /// `version_key`: under which the program's version is decided; empty for the catalog.
  machine_factory replicated_factory(const std::string& name, const handler_table& table,
                                     const node_options& options, const std::string& version_key);
  /// Holding the lock. A placed group needs no client here: each of its handles has one.
  void add_typed(const std::string& name, const handler_table& table, const node_options& options);
  std::shared_ptr<runner_line> line_to_runner(const std::string& name);
  runner_actor spawn_runner(const open_group& group, const std::string& name);
  caf::strong_actor_ptr make_typed_handle(typed_handle::setup how);

  // Everything goes (node_stop.cpp).
  /// False if another call has.
  bool begin_stop();
  void stop_groups(const stop_deadline& until);
  void stop_services();
  /// Whether only threads and memory are left.
  [[nodiscard]] bool have_all_ended() const;
  /// An HTTP handler runs.
  [[nodiscard]] bool is_answering() const;
  /// Who hasn't ended, for people.
  [[nodiscard]] std::string what_still_runs() const;
  void wait_for_all();
  /// In a thread of its own, which the actor system waits for.
  void end_later();
  void release_all();

  caf::actor_system& system_;
  std::shared_ptr<access_gate> access_; ///< Outlives the ports, one of which the context owns.
  node_context_ptr context_;
  std::shared_ptr<persistence::directory> directory_; ///< Held by whoever opens a group, too.
  std::unique_ptr<persistence::wal> log_;             ///< Until the writer takes it.
  std::shared_ptr<persistence::log_reader> reader_;
  persistence::wal_recovery recovery_;
  std::vector<persistence::recovered_group> managed_; ///< Until the cluster takes them.
  size_t stored_groups_ = 0;                          ///< Of both sorts.
  own_records own_;
  bool has_founded_ = false;    ///< A group in the log began here.
  bool is_rejoining_ = false;   ///< This start has discarded a second cluster.
  cluster::founding_plan plan_; ///< Of `caucus init`, if this start is its result.
  persistence::skipped_commands skipped_;
  std::unordered_map<std::string, size_t> recovered_;   ///< Which of its groups has a name.
  worker_watch watch_;                                  ///< Of the workers that actors share.
  std::vector<std::unique_ptr<worker>> workers_;        ///< Consensus.
  std::vector<std::shared_ptr<group_outbox>> outboxes_; ///< One for each dispatcher.
  std::unique_ptr<worker> machine_worker_;
  std::vector<std::unique_ptr<worker>> own_threads_; ///< Of one actor that blocks, each.
  inbound inbound_;
  actor_census census_;
  std::shared_ptr<cluster::service> cluster_;
  std::shared_ptr<gateway::actor_finder> actor_finder_;
  std::shared_ptr<const machine_services> machine_services_;
  std::map<node_id, peer_link_actor> links_;

  mutable std::mutex mutex_; ///< Guards what follows.
  std::map<std::string, open_group> groups_;
  std::map<std::string, open_actor> typed_; ///< Replicated actors.
  std::map<std::string, error> not_opened_; ///< Those that should be, and why they aren't.
  std::map<std::string, std::shared_ptr<runner_line>> lines_;
  /// Bytes that wait in front of their groups, whose own budget they need to get on.
  std::shared_ptr<budget> waiting_;
  std::map<std::string, std::thread::id> being_made_; ///< And by whom.
  std::condition_variable group_was_made_;            ///< Or not: its claim was given up.
  std::shared_ptr<machine_roster> machines_ = std::make_shared<machine_roster>();
  std::vector<spelling::run_queue*> spare_threads_; ///< That closed groups had for themselves.
  uint64_t lives_ = 0;                              ///< Replicas that the cluster has opened.
  node_health health_;
  std::shared_ptr<waiting_node> waiting_node_; ///< Answers on the ports until there is a cluster.
  bool is_stopped_ = false;
  node_pages pages_{*context_, [this] { return health(); },
                    [this](const std::string& name) { return find_group(name); }};
  control_handle control_;
  pulse_actor seeker_; ///< Only with `join_at`.
  std::atomic<bool> has_started_{false};
  std::atomic<bool> has_ended_{false}; ///< Nothing is left to wait for.
  std::optional<http::lone_port> admin_port_;
};

} // namespace caucus
