#include "caucus/node_connector.hpp"

#include "actors/replicated/remote/host_contact.hpp"
#include "caucus/detail/spelling/network.hpp"

#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>

namespace caucus {

namespace {

caf::error failure(const std::string& why) {
  return caf::make_error(caf::sec::cannot_connect_to_node, why);
}

} // namespace

node_connector::node_connector(caf::actor_config& config, std::set<std::string> interface,
                               std::chrono::milliseconds patience)
  : caf::event_based_actor{config}, interface_{std::move(interface)}, patience_{patience} {}

caf::behavior node_connector::make_behavior() {
  return {[this](const connect_to& x) { return connect(x.where); },
          [this](const disconnect_from& x) { disconnect(x.where); }};
}

caf::actor node_connector::network() const {
  return system().middleman().named_broker<caf::io::basp_broker>(spelling::basp_name);
}

caf::result<caf::strong_actor_ptr> node_connector::connect(const endpoint& where) {
  const auto found = host_contact::make(where, patience_);
  if (!found)
    return failure(found.reason().what);
  const auto& contact = *found;
  const int descriptor = contact->copy();
  if (descriptor < 0)
    return failure("this process has too many open files");
  auto promise = make_response_promise<caf::strong_actor_ptr>();
  request(network(), patience_, caf::connect_atom{},
          system().middleman().backend().new_scribe(descriptor), where.port)
    .then(
      [this, promise, contact,
       text = to_string(where)](const caf::node_id& process, const caf::strong_actor_ptr& who,
                                const std::set<std::string>& published) mutable {
        reached_.insert_or_assign(text, process);
        if (!who)
          promise.deliver(failure("no actor is published there"));
        else if (!interface_.empty() && !system().assignable(published, interface_))
          promise.deliver(failure("the actor there has another interface"));
        else
          promise.deliver(who);
      },
      [promise, contact](caf::error& why) mutable {
        contact->end();
        promise.deliver(why == caf::sec::request_timeout ? failure("nobody speaks there")
                                                         : std::move(why));
      });
  return promise;
}

void node_connector::disconnect(const endpoint& from) {
  const auto known = reached_.find(to_string(from));
  if (known == reached_.end())
    return;
  // CAF has one connection to a process, by whichever address it was reached first.
  request(network(), caf::infinite, caf::get_atom{}, known->second)
    .await(
      [](const caf::node_id&, const std::string& host, uint16_t port) {
        end_connections({host, port});
      },
      [](const caf::error&) {});
}

} // namespace caucus
