#pragma once

// What surrounds a node: for programs that bring files, a network, a clock or a logger of their
// own, and for `node::start`, which takes it as its third argument.

#include "base/ids.hpp"
#include "base/instant.hpp"
#include "base/log.hpp"
#include "caucus/options.hpp"
#include "persistence/disk/file.hpp"
#include "raft/ready.hpp"
#include "transport/transport.hpp"

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include <functional>
#include <memory>
#include <string_view>

namespace caucus {

/// The node's own record of what it was. That it leads is written before the node acts accordingly,
/// so that after any crash the logs of all nodes together show whether two ever led in one term.
/// Thread-safe.
class event_log {
public:
  virtual ~event_log() = default;
  virtual void role_changed(std::string_view group, const raft::soft_state& now) = 0;
};

class handler_probe;
namespace outside {
class network;
}

/// All that surrounds a node: files, network, time, threads. The default is the real thing; tests
/// and simulations replace parts. Everything here outlives the node.
struct node_environment {
  std::function<result<std::unique_ptr<persistence::directory>>(const node_options&)>
    open_directory;
  std::function<result<std::unique_ptr<transport::transport>>(const node_options&)> make_transport;
  /// Made after the directory is open, in it.
  std::function<result<std::unique_ptr<event_log>>(const node_options&)> open_event_log;
  std::function<int64_t()> wall_clock_ns;
  /// Never set, and goes on while the machine is suspended. Null: the actor system's clock is.
  std::function<int64_t()> boot_clock_ns;
  /// Blocks a thread that does nothing but slow work; none in a simulation, where there is none.
  std::function<void(std::chrono::nanoseconds)> pause;
  /// Finds the actors of other processes that effects are for. Null: effects reach only the actors
  /// of this process. Leave it as it is: its messages are internal.
  std::function<caf::actor(caf::actor_system&)> spawn_connector;
  std::shared_ptr<logger> log;
  uint64_t seed = 0;          ///< Of election timers; mixed with group and node.
  directory_id new_directory; ///< Identity of a directory made now; 0: random.
  /// No threads: every actor runs on the system's own (testing) scheduler.
  bool is_cooperative = false;
  /// Waits until `done` holds; a simulation runs its scheduler meanwhile. False at the deadline.
  std::function<bool(const std::function<bool()>& done, std::chrono::milliseconds limit)>
    wait_until;
  /// For `join_at`: brings a request to the node at this address, and waits for its answer.
  /// `service_name` says which kind of request it is. Null: over TCP.
  std::function<result<shared_bytes>(const endpoint&, std::string_view service_name,
                                     const shared_bytes&)>
    call_service{};
  /// Called once when a start begins to wait for `caucus init`. May be null.
  std::function<void()> on_waiting{};
  /// Ends that wait. By default: SIGTERM or SIGINT has come, and is blocked. May be null.
  std::function<bool()> is_interrupted{};
  /// Set by `caucus::testing` to check that handlers are deterministic. Leave it null.
  std::shared_ptr<handler_probe> probe{};
  /// Set by `caucus::testing` to answer outside calls. Leave it null.
  std::shared_ptr<outside::network> network{};
  /// Cleared by Caucus's own tests of single groups: then the node has no catalog. Leave it set.
  bool has_cluster_layer = true;
};

/// Real files, sockets, clocks and threads. All of it writes to `log`; null: to standard error. The
/// node's `log-level` decides which lines get there.
std::shared_ptr<node_environment>
make_production_environment(std::shared_ptr<logger> log = nullptr);

} // namespace caucus
