#pragma once

#include "caucus/detail/message_instances.hpp"
#include "caucus/detail/sent_rows.hpp"
#include "caucus/group_options.hpp"
#include "caucus/http.hpp"
#include "caucus/messages.hpp"
#include "caucus/named_actors.hpp"
#include "caucus/options.hpp"
#include "caucus/outcome_error.hpp"
#include "caucus/page_access.hpp"
#include "caucus/reading.hpp"
#include "caucus/replicated.hpp"
#include "caucus/state_machine.hpp"
#include "caucus/subscribe.hpp"
#include "caucus/versioned.hpp"
#include "transport/metrics/duration_histogram.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include <chrono>
#include <map>
#include <memory>

namespace caucus {

/// Registers what Caucus sends between processes and, unless the user chose a scheduler, `sharing`:
/// CAF's default policy can starve an application's own actors (docs/architecture.md). Call it on
/// the configuration before the actor system is made.
void setup(caf::actor_system_config& config);

struct node_environment;
class node_runtime;
namespace classes {
struct node_access;
}

/// How well a node is.
struct node_health {
  bool healthy = true;
  std::string reason; ///< Why not.
  /// What it can't do for now: the disk is full, say. It goes on by itself once that is mended.
  std::string trouble{};
};

/// Which founding a node belongs to.
struct cluster_origin {
  /// The same on all nodes. It changes when the cluster is restored or goes on from a survivor.
  uint64_t founding = 0;
  /// The cluster began with a backup or a survivor, so it may lack what was once acknowledged.
  bool is_restored = false;
};

/// What a node has done since it started, for rates.
struct node_counters {
  uint64_t log_batches = 0;     ///< Writes to the log.
  uint64_t log_syncs = 0;       ///< Those that were followed by a sync.
  uint64_t inbound_dropped = 0; ///< Messages of peers dropped for want of memory.
  uint64_t awake_groups = 0;    ///< Now: groups here that the node's timer ticks; the others sleep.
  /// Connections that ended because of bytes that are no frame, by peer; node 0: whoever hadn't
  /// said its name, or isn't a peer.
  std::map<node_id, uint64_t> frame_errors;
};

/// Some figures of the page `/metrics`, for a program that publishes them under other names.
struct node_measurements {
  struct traffic {
    uint64_t sent_bytes = 0;
    uint64_t received_bytes = 0;
  };

  duration_histogram::reading log_sync_times;
  uint64_t failed_commands = 0;            ///< Not executed, or with an unknown outcome.
  std::map<node_id, traffic> peer_traffic; ///< On the current connections, without snapshots.
  std::map<node_id, std::chrono::microseconds> round_trips;
};

/// One Caucus node inside an actor system: owns the data directory, the log, the links to its peers
/// and the replicas. A cheap handle; the node stops when the last one is gone. Thread-safe.
class node {
public:
  /// Checks the options, binds the peer address, opens the directory and recovers its log, in this
  /// order: a start that fails has written nothing. The error is one line that names what to do.
  /// With `join_at` and no cluster yet, it blocks until `caucus init`
  /// (docs/how-to/found-a-cluster.md).
  static result<node> start(caf::actor_system& system, const node_options& options);
  /// The same with the options of the system's configuration, if that is a `caucus::config`; else a
  /// node of its own in ./caucus-data.
  static result<node> start(caf::actor_system& system);
  /// The same with other surroundings: files, network, clock, threads (tests, and those who bring
  /// their own).
  static result<node> start(caf::actor_system& system, const node_options& options,
                            std::shared_ptr<node_environment> environment);

  /// Opens this node's replica of the group, making it if it never was: local, durable and
  /// idempotent. Every member's program does the same with the same name. A name that this
  /// directory knows with other members is refused. `has_own_thread`: for a machine that may take
  /// long over a command; others share one.
  result<group_actor> create_group(const std::string& name, const machine_factory& machine,
                                   bool has_own_thread = false);
  /// This node's replica of a group that is open, also of a replicated actor: for its members,
  /// leadership, status, events. Else why it couldn't be opened, or `no_such_group`.
  [[nodiscard]] result<group_actor> group(const std::string& name) const;

  /// Opens this node's replica of a replicated actor (replicated.hpp), as `create_group` does, and
  /// gives its handle: an ordinary typed one. If it can't be opened the log says why, and so does
  /// the answer to every request.
  template <class Type>
  typename Type::handle_type spawn_replicated(const std::string& name, const Type& type) {
    return caf::actor_cast<typename Type::handle_type>(open_replicated(name, type.table()));
  }
  /// After a mistake in the handlers: the compiler has said which.
  handlers::refused spawn_replicated(const std::string&, const handlers::refused&) { return {}; }

  /// The same for an actor class (actor.hpp).
  template <class Actor>
  actor_ref<Actor> spawn_replicated(const std::string& name) {
    return handlers::to_handle<Actor>(open_replicated(name, handlers::table_of<Actor>()));
  }

  // Named actors (named_actors.hpp). None of these blocks.

  /// This program can run named actors of this kind. Call it at each start. The first offer in a
  /// cluster creates the kind's shards, once enough nodes offer it. Like `offer`, it refuses a
  /// program that is older than the version to which the kind has switched.
  template <class Type>
  result<void> offer_actors(const std::string& kind, const Type& type,
                            const kind_options& how = {}) {
    return offer_named(kind, handlers::table_with_export(type), how);
  }
  /// After a mistake in the handlers: the compiler has said which.
  result<void> offer_actors(const std::string&, const handlers::refused&,
                            const kind_options& = {}) {
    return {};
  }
  /// All actors of a kind, which this node needn't offer itself.
  template <class Interface>
  [[nodiscard]] named_actors<Interface> actors(const std::string& kind) {

    return named_actors<Interface>{reach_kind(kind, handlers::rows_of<Interface>())};
  }
  /// A handle of the actor with this name, which exists as soon as it is used.
  template <class Interface>
  [[nodiscard]] handlers::handle_of<Interface> actor(const std::string& kind,
                                                     std::string_view name) {
    return actors<Interface>(kind)[name];
  }

  /// The same three for an actor class, which knows its kind.
  template <class Actor>
  result<void> offer_actors(const kind_options& how = options_of(classes::definition_of<Actor>())) {
    return offer_named(handlers::kind_name<Actor>(), handlers::table_of<Actor>(), how);
  }
  template <class Actor>
  [[nodiscard]] named_actors<Actor> actors() {
    return actors<Actor>(handlers::kind_name<Actor>());
  }
  template <class Actor>
  [[nodiscard]] actor_ref<Actor> actor(std::string_view name) {
    return actors<Actor>()[name];
  }

  // Groups that the cluster places (docs/other-ways/placed-groups.md). Their names are
  // KIND/NAME. All of these but `offer` block until the cluster's catalog has answered, at most
  // `proposal-timeout-ms`.

  /// This program can run replicated actors of this kind: the node opens the replicas that it has,
  /// and may be given more.
  template <class Type>
  result<void> offer(const std::string& kind, const Type& type) {
    return offer_kind(kind, type.table());
  }
  /// After a mistake in the handlers: the compiler has said which.
  result<void> offer(const std::string&, const handlers::refused&) { return {}; }
  /// The same for an actor class.
  template <class Actor>
  result<void> offer() {
    return offer_kind(handlers::kind_name<Actor>(), handlers::table_of<Actor>());
  }
  /// Begins a group on nodes that offer its kind, and gives its handle. A group that exists stays
  /// as it is, and is opened if it was closed.
  template <class Interface>
  result<handlers::handle_of<Interface>> begin_group(const std::string& name,
                                                     const group_options& how = {}) {
    return reach<Interface>(name, &how);
  }
  /// The handle of a replicated actor, wherever its replicas are now or later. It never reaches
  /// another group that is begun under the same name.
  template <class Interface>
  result<handlers::handle_of<Interface>> find_group(const std::string& name) {
    return reach<Interface>(name, nullptr);
  }
  /// The group's replicas leave memory and stay on disk, until `begin_group`.
  result<void> close_group(const std::string& name);
  /// Deletes the group on all nodes, also on those that are away now. While so many are away that
  /// they could go on with it, the deletion is pending and the error is `timeout`.
  result<void> delete_group(const std::string& name);

  /// Changes a placed group (KIND/NAME), or all present and future groups or shards of a kind.
  /// Returns when the catalog has the change; replicas move afterwards.
  result<void> configure(const std::string& group_or_kind, const group_changes& changes);

  // Versions of the program (docs/how-to/upgrade-your-program.md). `name` is a kind, or that of an
  // actor from `spawn_replicated`.

  /// The version that the cluster has switched to, as far as this node knows. 0: none yet.
  [[nodiscard]] uint32_t version(const std::string& name) const;
  /// Switches although a node has the option `defer_upgrades`. Fails while a node runs an older
  /// program, or is away. Blocks until the switch is decided.
  result<void> finish_upgrade(const std::string& name);

  /// Begins to move a node's leaderships and replicas to other nodes.
  result<void> drain(node_id which);
  /// The same for a node that runs; when it is empty it is removed from the cluster, for good.
  result<void> leave(node_id which);
  /// The same for a node that is dead.
  result<void> remove(node_id which);
  /// Takes one of the three back, unless the node is removed already.
  result<void> keep(node_id which);

  /// A replicated actor's state as this node has it, in the bytes that its `inspect` writes. Empty
  /// if there is no such actor here, it doesn't answer, or `version` is given and isn't that of the
  /// state's type (versioned.hpp). Blocks.
  shared_bytes snapshot(const std::string& name, uint32_t version = 0);

  /// Answers HTTP requests for this path, and for those below it that have no handler of their own,
  /// on the node's port (caucus/http.hpp). The node keeps `/` for itself, and what begins with
  /// `/livez`, `/readyz`, `/metrics` or `/v1`. The handler mustn't wait, nor stop or own the node.
  /// It is kept until the node stops or a call with a null handler removes it. Once either has
  /// returned, it isn't called any more.
  result<void> serve_http(const std::string& path, http::request_handler handler);
  /// The same for a page that users, or everybody, may use. `caucus::user_of` tells the sender.
  result<void> serve_page(const std::string& path, page_access access,
                          http::request_handler handler);
  /// Reads a folder of at most 64 MiB now, and serves its files below the path.
  result<void> serve_files(const std::string& path, page_access access, const std::string& folder);

  /// Closes the intake, lets running commands finish (`drain-timeout-ms`), closes log and links.
  /// What is still unanswered then is told `unknown`. Blocks, also for a handler that doesn't
  /// return; a second call returns at once. The destructor does the same if nobody has.
  void stop();
  /// The same, but returns when `limit` has passed. The error then says what still runs, such as "a
  /// handler hasn't returned in group 'orders'". What that uses stays until it has ended: the
  /// node's threads, its directory's lock, and the actor system, whose destructor waits for it. A
  /// program that can't wait ends with `std::_Exit`. Another call waits again. If the files of the
  /// database were deleted, it first copies their states, however long that takes, and fails if it
  /// can't. It also fails if the log was deleted.
  result<void> stop(std::chrono::milliseconds limit);

  /// While `reason` isn't empty, `/readyz` fails with it: the program can't serve its clients yet.
  void set_not_ready(std::string reason);
  /// Reports that one of the program's own security files can't be loaded again, or with an empty
  /// text that all can. The status and the metrics show it, and `caucus may-i-stop` says no.
  void set_security_file_problem(std::string problem);
  /// That text, and the problems of the node's TLS files and tokens. Empty if there are none.
  [[nodiscard]] std::string security_file_problems() const;

  [[nodiscard]] node_health health() const;
  /// The feature level in force: all nodes speak it (docs/reference/feature-levels.md).
  [[nodiscard]] uint16_t feature_level() const;
  [[nodiscard]] cluster_origin origin() const;
  [[nodiscard]] node_counters counters() const;
  /// The text of the node's page `/metrics`, for a program that serves it with metrics of its own.
  /// Call it only before `stop`.
  [[nodiscard]] std::string metrics() const;
  /// Call it only before `stop`.
  [[nodiscard]] node_measurements measurements() const;
  [[nodiscard]] node_id id() const;
  /// The actor system that it was started in.
  [[nodiscard]] caf::actor_system& system() const;
  /// Where peers reach it: the port that was bound, if the options said 0.
  [[nodiscard]] endpoint peer_endpoint() const;
  /// The address that the cluster has for it, which needn't be the one that it listens on.
  [[nodiscard]] endpoint address() const;

  explicit node(std::shared_ptr<node_runtime> runtime) : runtime_{std::move(runtime)} {}

private:
  friend classes::node_access;

  caf::strong_actor_ptr open_replicated(const std::string& name, const handler_table& table);

  result<void> offer_kind(const std::string& kind, const handler_table& table);
  result<void> offer_named(const std::string& kind, handler_table table, const kind_options& how);
  std::shared_ptr<kind_client> reach_kind(const std::string& kind,
                                          std::span<const handler_row> messages);
  /// `how` null: the group has to be there.
  result<caf::strong_actor_ptr> reach(const std::string& name, const group_options* how,
                                      std::span<const handler_row> messages);
  template <class Interface>
  result<handlers::handle_of<Interface>> reach(const std::string& name, const group_options* how) {

    auto found = reach(name, how, handlers::rows_of<Interface>());
    if (!found)
      return std::move(found).reason();
    return handlers::to_handle<Interface>(std::move(*found));
  }

  std::shared_ptr<node_runtime> runtime_;
};

} // namespace caucus
