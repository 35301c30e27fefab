#include "actors/clients/port_connector.hpp"

#include "actors/clients/remote_replica.hpp"
#include "caucus/node_connector.hpp"

#include <caf/actor_registry.hpp>

namespace caucus {

namespace {

/// Adds advice to a connection error, and strips the address, which the caller already knows.
std::string describe_connect_error(const error& failure, const endpoint& where) {
  auto text = failure.what;
  if (const auto prefix = to_string(where) + ": "; text.starts_with(prefix))
    text.erase(0, prefix.size());
  if (failure.code != errc::malformed)
    return text;
  return "this isn't a node's port; if a program has published the actor there, connect without "
         "the actor's name ("
         + text + ")";
}

} // namespace

port_connector::attempt::attempt(caf::actor_system& system) : system_{&system} {
  system.registry().inc_running();
}
port_connector::attempt::~attempt() {
  replica = nullptr;
  reply.reset();
  system_->registry().dec_running();
}

void port_connector::handle(caf::mailbox_element_ptr element, spelling::run_queue*) {
  const auto& content = element->content();
  if (content.match_elements<connect_to>())
    connect(*element, endpoint{content.get_as<connect_to>(0).where});
  // Nothing to do for `disconnect_from`: dropping the proxy closes the connection.
  else if (!content.match_elements<disconnect_from>())
    refuse_with(*element, caf::make_error(caf::sec::unexpected_message));
}

void port_connector::connect(caf::mailbox_element& element, const endpoint& where) {
  auto& system = home_system();
  auto replica = make_unscheduled<remote_replica>(system, setup_.group);
  auto listener = static_cast<remote_replica*>(replica->get())->make_listener();
  const auto pending = std::make_shared<attempt>(system);
  pending->replica = std::move(replica);
  pending->reply = reply_address::of(element, caf::strong_actor_ptr{ctrl()});
  setup_.dialler->connect(
    {where, setup_.timeout, setup_.credentials, {}, setup_.protocol, setup_.tries_user_secret},
    std::move(listener), [pending, where](result<transport::client_link_ptr> link) {
      if (!link) {
        pending->reply->deliver(caf::make_message(caf::make_error(
          caf::sec::cannot_connect_to_node, describe_connect_error(link.reason(), where))));
        return;
      }
      static_cast<remote_replica*>(pending->replica->get())->set_link(*std::move(link));
      pending->reply->deliver(std::exchange(pending->replica, nullptr));
    });
}

} // namespace caucus
