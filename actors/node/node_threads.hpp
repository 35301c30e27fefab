#pragma once

#include "actors/node/actor_census.hpp"
#include "actors/node/thread_counts.hpp"
#include "actors/workers/guest_queue.hpp"
#include "actors/workers/worker_watch.hpp"
#include <algorithm>

namespace caucus {

/// The threads of a node, and the count of the actors that live on them. In a simulation there are
/// no threads, and each home is null. Callers take turns, except for the functions that spawn
/// and the const ones.
class node_threads {
public:
  node_threads(caf::actor_system& system, bool is_cooperative)
    : system_{system}, is_cooperative_{is_cooperative} {}

  void start(const node_options& options);
  [[nodiscard]] const thread_counts& counts() const noexcept { return counts_; }
  /// Call this after all actors have ended.
  void stop();

  [[nodiscard]] spelling::run_queue* consensus_home(uint64_t shard) const;
  [[nodiscard]] std::vector<spelling::run_queue*> consensus_homes() const;
  /// One for each group worker.
  [[nodiscard]] const auto& guest_homes() const noexcept { return guest_homes_; }
  /// The next of the workers that machines share, or one of this machine alone.
  [[nodiscard]] spelling::run_queue* machine_home(bool is_own);
  /// The machine that had this thread for itself has been closed.
  void give_back(spelling::run_queue* home) { spare_.push_back(home); }
  /// A new thread, for actors that block.
  [[nodiscard]] spelling::run_queue* start_thread(std::string name, int niceness = 0);

  /// For an actor that may block. A stop that has to wait for it reports `description`.
  template <class Actor, class... Ts>
  auto spawn_blocking(std::string_view description, spelling::run_queue* home, Ts&&... xs) {
    caf::actor_config config{home};
    auto who = caf::actor_cast<typename Actor::actor_hdl>(
      system_.spawn_class<Actor, caf::no_spawn_options>(config, home, std::forward<Ts>(xs)...));
    census_.add(who, description);
    return who;
  }
  template <class Actor, class... Ts>
  auto spawn(spelling::run_queue* home, Ts&&... xs) {
    return spawn_blocking<Actor>(actor_census::anybody, home, std::forward<Ts>(xs)...);
  }

  [[nodiscard]] caf::actor_system& system() const noexcept { return system_; }
  [[nodiscard]] actor_census& census() noexcept { return census_; }
  [[nodiscard]] const actor_census& census() const noexcept { return census_; }
  /// Whether handlers that haven't returned keep other machines from getting a thread.
  [[nodiscard]] bool is_exhausted() const {
    return std::ranges::any_of(machine_workers_, &worker::is_exhausted);
  }

private:
  caf::actor_system& system_;
  const bool is_cooperative_;
  thread_counts counts_;
  worker_watch watch_; ///< Of the workers that actors share.
  std::vector<std::unique_ptr<worker>> group_workers_;
  std::vector<std::shared_ptr<guest_queue>> guest_homes_;
  std::vector<std::unique_ptr<worker>> machine_workers_;
  size_t machines_placed_ = 0;
  std::vector<std::unique_ptr<worker>> own_threads_; ///< Of one actor that blocks, each.
  std::vector<spelling::run_queue*> spare_;
  actor_census census_;
};

} // namespace caucus
