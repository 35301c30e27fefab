#include "actors/replicated/remote/connected_handle.hpp"

#include "actors/replicated/handles/typed_handle.hpp"
#include "actors/replicated/machine/version_adapter.hpp"
#include "caucus/options.hpp"
#include "persistence/disk/descriptors.hpp"

namespace caucus {

caf::strong_actor_ptr make_handle_of(caf::actor_system& system,
                                     std::span<const handler_row> messages,
                                     replicated_client::setup how) {
  if (version_adapter::is_needed(messages))
    how.group = caf::actor_cast<group_actor>(system.spawn<version_adapter>(how.group, messages));
  const node_options defaults;
  // What waits here has no other bound: the nodes' own limits begin behind the connection.
  auto room =
    std::make_shared<admission>(defaults.waiting_commands_max, defaults.uncommitted_bytes_max,
                                std::make_shared<budget>(defaults.uncommitted_bytes_max));
  typed_handle::setup handle;
  handle.table.rows = messages;
  handle.client = system.spawn<replicated_client>(how.guest_home.get(), how);
  handle.room = std::move(room);
  handle.request_bytes_max = proposal_bytes_limit;
  handle.subscribed_group = how.group;
  handle.timeout = how.patience;
  return make_unscheduled<typed_handle>(system, std::move(handle));
}

caf::strong_actor_ptr make_connected_handle(caf::actor_system& system, remote_group::setup how) {
  persistence::fill_standard_descriptors();
  auto group = system.spawn<remote_group>(how);
  auto handle = make_handle_of(
    system, how.messages,
    {caf::actor_cast<group_actor>(group), how.patience, true, std::move(how.boot_clock_ns)});
  caf::anon_send(group, remote_owner{caf::actor_cast<caf::weak_actor_ptr>(handle)});
  return handle;
}

caf::strong_actor_ptr make_refusing_handle(caf::actor_system& system,
                                           std::span<const handler_row> messages, error why) {
  return make_unscheduled<typed_handle>(
    system, typed_handle::setup{.table = {.rows = messages, .state = {}}, .fault = std::move(why)});
}

} // namespace caucus
