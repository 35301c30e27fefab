#include "actors/clients/port_connector.hpp"

#include "actors/clients/distant_replica.hpp"
#include "caucus/node_connector.hpp"

#include <caf/actor_registry.hpp>
#include <caf/make_actor.hpp>

namespace caucus {

namespace {

/// What helps against it as well. Whoever asks knows the address.
std::string in_words(const error& why, const endpoint& where) {
  auto text = why.what;
  if (const auto known = to_string(where) + ": "; text.starts_with(known))
    text.erase(0, known.size());
  switch (why.code) {
    case errc::version_mismatch:
      return text + ": publish the actor, and connect to that port without the actor's name";
    case errc::malformed:
      return "this isn't a node's port; if a program has published the actor there, connect "
             "without the actor's name ("
             + text + ")";
    default: return text;
  }
}

} // namespace

port_connector::attempt::attempt(caf::actor_system& system) : system_{&system} {
  system.registry().inc_running();
}
port_connector::attempt::~attempt() {
  found = nullptr;
  reply.reset();
  system_->registry().dec_running();
}

void port_connector::handle(caf::mailbox_element_ptr asked, spelling::run_queue*) {
  const auto& content = asked->content();
  if (content.match_elements<connect_to>())
    connect(*asked, endpoint{content.get_as<connect_to>(0).where});
  else if (!content.match_elements<disconnect_from>()) // It has let go of whom it found there.
    refuse_with(*asked, caf::make_error(caf::sec::unexpected_message));
}

void port_connector::connect(caf::mailbox_element& asked, const endpoint& where) {
  caf::actor_config config;
  auto& system = home_system();
  auto found = caf::make_actor<distant_replica, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config, how_.group);
  auto listener = static_cast<distant_replica*>(found->get())->make_listener();
  const auto x = std::make_shared<attempt>(system);
  x->found = std::move(found);
  x->reply = reply_address::of(asked, caf::strong_actor_ptr{ctrl()});
  how_.dialler->connect({where, how_.patience, how_.own, {}, how_.by}, std::move(listener),
                        [x, where](result<transport::client_link_ptr> link) {
                          if (!link) {
                            x->reply->deliver(caf::make_message(caf::make_error(
                              caf::sec::cannot_connect_to_node, in_words(link.reason(), where))));
                            return;
                          }
                          static_cast<distant_replica*>(x->found->get())->begin(*std::move(link));
                          x->reply->deliver(std::exchange(x->found, nullptr));
                        });
}

} // namespace caucus
