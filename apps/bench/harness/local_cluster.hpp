#pragma once

#include "apps/bench/bench_options.hpp"
#include "apps/bench/harness/failure.hpp"
#include "caucus/node.hpp"

namespace caucus::bench {

using counter_actor = interface<caf::result<uint64_t>(caf::put_atom, std::string),
                                caf::result<uint64_t>(caf::get_atom)>;

constexpr auto patience = std::chrono::seconds{30};

/// A cluster's nodes, all in this process: what is compared is what they have in common. The first
/// one leads, so that clients needn't be forwarded.
class local_cluster {
public:
  /// Starts the nodes. The first two arguments outlive it.
  local_cluster(caf::actor_system& system, const bench_options& from, const std::string& directory);

  /// Opens more groups, whose leaders are on any of the nodes. Returns each leader's handle.
  std::vector<group_actor> open_groups(size_t count);

  /// Makes the first node the leader of this group.
  void lead(const std::string& name);
  /// Waits for as long as so many idle groups take to fall asleep.
  void wait_for_sleep(uint64_t groups) const;

  [[nodiscard]] std::span<node> nodes() noexcept { return nodes_; }

  group_actor bytes;
  std::vector<counter_actor> counters;  ///< The replicated actor "typed" on each node.
  std::vector<std::string> directories; ///< Of each node.
  std::string first_address;            ///< Of the node that leads.

private:
  group_actor wait_for_leader(const std::string& name);

  caf::actor_system& system_;
  const bench_options& from_;
  std::vector<node> nodes_;
};

/// Runs `measure` on a new cluster in a directory of its own, and returns what that returns.
bool with_local_cluster(const bench_options& options,
                        bool (*measure)(caf::actor_system&, local_cluster&, const bench_options&));

} // namespace caucus::bench
