#pragma once

#include "actors/context/catalog_facts.hpp"
#include "actors/context/leveled_log.hpp"
#include "actors/context/node_metrics.hpp"
#include "actors/interfaces/interfaces.hpp"
#include "base/generation.hpp"
#include "caucus/node_environment.hpp"

#include <atomic>
#include <caf/actor_clock.hpp>

namespace caucus {

/// One moment by all the clocks that a replica uses.
struct clock_reading {
  instant now;
  /// For those who wait: after a suspension they have as much patience as before.
  int64_t waited_ns = 0;
};

/// What any part of a node may use: its options, clocks, logs and counters. Like the other
/// contexts, it is set up before any actor runs, and immutable or thread-safe from then on.
struct node_context {
  node_options options;
  std::shared_ptr<node_environment> environment;
  std::shared_ptr<leveled_log> lines; ///< Those of the node, on their way to the logger.
  std::unique_ptr<event_log> events;
  std::shared_ptr<outside::network> network; ///< Null on a node without destinations.
  /// Shared with machines, which may outlive the node.
  std::shared_ptr<node_metrics> metrics = std::make_shared<node_metrics>();
  caucus::catalog_facts catalog_facts;
  std::atomic<bool> is_stopping{false}; ///< What takes long gives up.
  node_actor supervisor;                ///< Is told of failures.

  [[nodiscard]] logger& log() const {
    return lines ? static_cast<logger&>(*lines) : *environment->log;
  }
  [[nodiscard]] int64_t election_timeout_ns() const {
    return static_cast<int64_t>(options.election_ticks * options.tick_ms) * 1'000'000;
  }
  /// `by_system`: the same moment by the actor system's clock.
  [[nodiscard]] instant now(caf::actor_clock::time_point by_system) const {
    const auto& counted = environment->boot_clock_ns;
    const std::chrono::nanoseconds mono = by_system.time_since_epoch();
    return {.mono_ns = counted ? counted() : mono.count(), .wall_ns = environment->wall_clock_ns()};
  }
  [[nodiscard]] clock_reading read_clocks(caf::actor_clock::time_point by_system) const {
    return {now(by_system), std::chrono::nanoseconds{by_system.time_since_epoch()}.count()};
  }
  /// Differences of this say how long something lasted, also if the wall clock was set meanwhile.
  [[nodiscard]] int64_t lasting_ns() const {
    return environment->boot_clock_ns ? environment->boot_clock_ns() : environment->wall_clock_ns();
  }
  /// Since 1970.
  [[nodiscard]] int64_t wall_clock_ms() const { return environment->wall_clock_ns() / 1'000'000; }
};

using node_context_ptr = std::shared_ptr<node_context>;

inline std::set<node_id> ids_of(const std::map<node_id, endpoint>& members) {
  std::set<node_id> ids;
  for (auto& [id, address] : members)
    ids.insert(id);
  return ids;
}

} // namespace caucus
