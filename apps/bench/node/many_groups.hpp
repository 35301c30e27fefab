#pragma once

#include "caucus/messages.hpp"
#include "caucus/node.hpp"

#include <atomic>
#include <memory>
#include <vector>

namespace caucus::bench {

/// Groups of one node whose machines count what they applied, each for itself. They outlive the
/// node's machines.
class many_groups {
public:
  explicit many_groups(size_t count) : applied_(count) {}

  /// Opens all of them, which begins their recovery.
  void open(node& owner);

  /// Commands of `payload_bytes` to every group, one outstanding in each, until it has executed
  /// `count`. Blocks.
  void fill(caf::actor_system& system, uint64_t count, size_t payload_bytes);
  /// The same without waiting. These clients repeat a failed command after 10 ms.
  std::vector<caf::actor> start_writers(caf::actor_system& system, uint64_t count,
                                        size_t payload_bytes);
  /// Blocks until every group's machine has applied at least `count` commands.
  void wait_until_applied(uint64_t count) const;
  [[nodiscard]] const std::vector<group_actor>& handles() const noexcept { return handles_; }
  /// How many of the groups this node leads.
  [[nodiscard]] uint64_t count_led(caf::actor_system& system) const;

private:
  std::vector<std::atomic<uint64_t>> applied_; ///< By group, since this process began.
  std::vector<group_actor> handles_;
};

} // namespace caucus::bench
