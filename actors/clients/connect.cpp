#include "caucus/connect.hpp"

#include "actors/clients/client_credentials.hpp"
#include "actors/clients/port_connector.hpp"
#include "actors/clients/remote_shards.hpp"
#include "actors/replicated/machine/handler_kinds.hpp"
#include "actors/replicated/remote/connected_handle.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/workers/boot_clock.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/node_connector.hpp"
#include "caucus/options.hpp"

#include <caf/actor_system_config.hpp>

namespace caucus {

namespace {

/// How long to wait for one host before trying the next.
constexpr std::chrono::milliseconds connect_timeout{1000};

result<std::vector<endpoint>> parse_addresses(const std::vector<std::string>& texts) {
  std::vector<endpoint> found;
  for (std::string_view text : texts)
    for (bool is_last = false; !is_last;) {
      const auto comma = text.find(',');
      auto address = parse_endpoint(text.substr(0, comma));
      if (!address)
        return address.reason();
      found.push_back(or_loopback(*std::move(address)));
      is_last = comma == std::string_view::npos;
      text.remove_prefix(is_last ? text.size() : comma + 1);
    }
  if (found.empty())
    return error{errc::invalid_argument, "no address to connect to"};
  return found;
}

/// Detects a misconfigured actor system early, because CAF silently drops messages that it can't
/// serialize.
result<void> check_system(const caf::actor_system& system, bool needs_network) {
  if (needs_network && !system.has_middleman())
    return error{errc::invalid_argument,
                 "the actor system has no caf::io::middleman: name it in CAF_MAIN, or load it; or "
                 "connect to the members' own addresses with the actor's name"};
  if (!spelling::can_write<handlers_request>(system))
    return error{errc::invalid_argument, "the actor system doesn't know Caucus' messages: make its "
                                         "configuration a caucus::config, or call caucus::setup "
                                         "with it"};
  return {};
}

result<void> check_name(const std::string& name) {
  if (name.empty() || name.size() > 255)
    return error{errc::invalid_argument, "an actor's name has 1 to 255 bytes"};
  return {};
}

result<peer_transport> chosen_transport(const caf::actor_system& system) {
  const auto text = caf::get_or(system.config(), "peer-transport", std::string{"tcp"});
  node_options options;
  if (auto done = set_option(options, "peer-transport", text); !done)
    return done.reason();
  return options.peer_transport;
}

caf::actor make_port_connector(caf::actor_system& system, port_connector::setup settings) {
  return caf::actor_cast<caf::actor>(make_unscheduled<port_connector>(system, std::move(settings)));
}

caf::strong_actor_ptr open_with(caf::actor_system& system, connection& to,
                                const result<void>& ready,
                                const std::function<caf::actor()>& make_connector,
                                bool follows_name = false) {
  auto addresses =
    ready ? parse_addresses(to.addresses) : result<std::vector<endpoint>>{ready.reason()};
  if (!addresses)
    return make_refusing_handle(system, to.messages, addresses.reason());
  return make_connected_handle(system,
                               {*std::move(addresses), to.messages, to.patience, make_connector(),
                                boot_clock_ns, follows_name, to.try_timeout});
}

} // namespace

caf::strong_actor_ptr open_connection(caf::actor_system& system, connection to) {
  return open_with(system, to, check_system(system, true), [&] {
    const auto timeout = to.try_timeout.count() > 0 ? to.try_timeout : connect_timeout;
    return caf::actor{
      system.spawn<node_connector, caf::detached>(std::move(to.interface), timeout)};
  });
}

caf::strong_actor_ptr open_connection(caf::actor_system& system, const std::string& name,
                                      connection to) {
  auto ready = check_system(system, false);
  if (ready)
    ready = check_name(name);
  const auto credentials = load_client_credentials(system);
  if (ready && !credentials)
    ready = credentials.reason();
  const auto protocol = chosen_transport(system);
  if (ready && !protocol)
    ready = protocol.reason();
  return open_with(
    system, to, ready,
    [&] {
      return make_port_connector(system, {name, transport::client_dialler::shared(),
                                          connect_timeout, *credentials, *protocol,
                                          !caf::get_or(system.config(), "insecure", false)});
    },
    parse_shard_name(name).has_value());
}

std::shared_ptr<kind_client> open_kind(caf::actor_system& system, const std::string& kind,
                                       connection to) {
  const auto messages = to.messages;
  if (!is_valid_kind(kind))
    return kind_client::refusing(system, messages,
                                 {errc::invalid_argument, std::string{kind_rule}});
  return std::make_shared<kind_client>(system, messages,
                                       make_remote_shards(system, kind, std::move(to)));
}

} // namespace caucus
