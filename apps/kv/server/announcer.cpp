#include "apps/kv/server/announcer.hpp"

#include "apps/kv/etcd/api_backend.hpp"

#include <caf/event_based_actor.hpp>

namespace kv {

namespace {

/// Returns an empty string if no listener comes from this option.
std::string public_address(const store_options& options, std::string_view option) {
  for (const auto& listener : options.listeners)
    if (listener.option == option) {
      auto address = listener.address;
      if (is_unspecified(address)) // Clients can't connect to 0.0.0.0.
        address.host = options.node.members.at(options.node.id).host;
      return to_string(address);
    }
  return {};
}

caf::behavior announcer(caf::event_based_actor* self, const store_actor& store,
                        const store_options& options) {
  const auto retry = [self](const caf::error&) {
    self->delayed_send(self, std::chrono::seconds{1}, announce_atom_v);
  };
  self->send(self, announce_atom_v);
  return {[self, store, options, retry](announce_atom) {
    const auto announce_limits = [self, store, options, retry] {
      if (options.limits)
        self->request(store, caf::infinite, *options.limits).then([self] { self->quit(); }, retry);
      else
        self->quit();
    };
    const auto id = options.node.id.value();
    const auto announce_http = [self, store, id, announce_limits, retry,
                                http = public_address(options, options.listeners.front().option)] {
      self->request(store, caf::infinite, announce_atom_v, id, http).then(announce_limits, retry);
    };
    self
      ->request(store, caf::infinite, announce_atom_v, grpc_address_id(id),
                public_address(options, "--grpc"))
      .then(announce_http, retry);
  }};
}

} // namespace

caf::actor spawn_announcer(caf::actor_system& system, const store_actor& store,
                           const store_options& options) {
  return system.spawn(announcer, store, options);
}

} // namespace kv
