#include "actors/cluster/calls/handle_factory.hpp"

#include "actors/cluster/calls/group_proxy.hpp"
#include "actors/cluster/calls/local_shortcut.hpp"
#include "actors/replicated/remote/connected_handle.hpp"
#include "actors/routing/routing_context.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

caf::strong_actor_ptr handle_factory::make_proxy(const std::string& name, uint64_t incarnation,
                                                 std::span<const handler_row> messages) const {
  const auto by = std::make_shared<route>(route{name, incarnation, messages});
  const auto& router = routers.of(name);
  by->shortcut = make_unscheduled<local_shortcut>(*system, name, copy, router);
  const std::shared_ptr<void> closer{
    nullptr, [to = router, by](void*) { caf::anon_send(to, route_closed{by}); }};
  return group_proxy::make(
    *system,
    [to = router, by, closer, stopped = is_stopped](call_request what, callback<call_answer> done) {
      if (*stopped)
        return done(error{errc::stopping, "the node is stopped"});
      ask_from_outside<call_answer>(to, routed_request{by, std::move(what)}, std::move(done));
    },
    by->shortcut);
}

caf::strong_actor_ptr handle_factory::make_handle(const std::string& name, uint64_t incarnation,
                                                  std::span<const handler_row> messages) const {
  replicated_client::setup client{
    caf::actor_cast<group_actor>(make_proxy(name, incarnation, messages)), timeout, true,
    boot_clock_ns};
  if (const auto group = copy->find(name); group && !homes.empty())
    client.guest_home = homes[worker_of(hash_group(name, group->generation), homes.size())];
  return make_handle_of(*system, messages, std::move(client));
}

} // namespace caucus::cluster
