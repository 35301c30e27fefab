#include "actors/node/startup/peer_port.hpp"

#include "transport/own_address.hpp"

#include <algorithm>

namespace caucus {

namespace {

using transport::locality;

/// As far as can be told without asking a name server for each member.
bool has_others_elsewhere(const node_options& options) {
  const auto& own = options.members.at(options.id).host;
  return std::any_of(options.members.begin(), options.members.end(), [&](const auto& x) {
    return x.first != options.id && x.second.host != own && !is_loopback(x.second);
  });
}

std::string on_all_addresses(uint16_t port) {
  return "--listen " + to_string(endpoint{"0.0.0.0", port});
}

} // namespace

result<endpoint> choose_peer_port(const node_options& options, logger& log) {
  const bool is_told = !options.listen.host.empty();
  auto where = is_told ? options.listen : options.members.at(options.id);
  if (!is_told && options.listen.port != 0)
    where.port = options.listen.port;
  const auto found = transport::locate(where);
  if (found == locality::loopback && has_others_elsewhere(options))
    log.warning("event=listens_on_loopback address=" + to_string(where)
                + " action=\"nodes on other machines can't connect to this one: give --listen an "
                  "address of this machine's network, or all of them by "
                + on_all_addresses(where.port) + "\"");
  if (is_told || found == locality::here || found == locality::loopback)
    return where;
  const std::string why = found == locality::unknown ? "its host is unknown here"
                                                     : "this machine doesn't have that address";
  if (transport::has_public_address())
    return error{errc::invalid_argument,
                 "can't listen on " + to_string(where) + ": " + why
                   + "; give --listen an address of this machine, or all of them by "
                   + on_all_addresses(where.port) + " if a firewall protects the port"};
  log.warning("event=listens_everywhere port=" + std::to_string(where.port) + " reason=\""
              + to_string(where) + ": " + why
              + "\" action=\"none if others reach this node there, such as by a published port; "
                "otherwise correct --members, or give --listen an address of this machine\"");
  return endpoint{"*", where.port};
}

} // namespace caucus
