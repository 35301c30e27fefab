#pragma once

#include "actors/cluster/common/interfaces.hpp"
#include "actors/cluster/common/per_worker.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/workers/guest_queue.hpp"

#include <caf/actor_system.hpp>

#include <atomic>

namespace caucus::cluster {

/// Makes handles of groups, wherever their replicas are. It may outlive the node, and so may they.
struct handle_factory {
  caf::actor_system* system = nullptr;
  per_worker<router_actor> routers;
  std::shared_ptr<const std::atomic<bool>> is_stopped;
  std::chrono::milliseconds timeout{};
  std::function<int64_t()> boot_clock_ns;
  std::shared_ptr<const catalog_copy> copy;
  /// For the handles' clients: one for each group worker.
  std::vector<std::shared_ptr<guest_queue>> homes;

  /// Looks like the group to a client. `messages`: see `route`.
  [[nodiscard]] caf::strong_actor_ptr make_proxy(const std::string& name, uint64_t incarnation,
                                                 std::span<const handler_row> messages) const;
  /// A `typed_handle` in front of a proxy.
  [[nodiscard]] caf::strong_actor_ptr make_handle(const std::string& name, uint64_t incarnation,
                                                  std::span<const handler_row> messages) const;
};

} // namespace caucus::cluster
