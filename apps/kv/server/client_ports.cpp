#include "apps/kv/server/client_ports.hpp"

#include "apps/kv/port/port_server.hpp"

#include <algorithm>

namespace kv {

namespace {

port::port_limits port_limits_for(const api_settings& settings) {
  port::port_limits limits;
  limits.message_bytes_max = settings.request_bytes_max + api_settings::request_headroom_bytes;
  // JSON carries keys and values in base64.
  limits.body_bytes_max = std::max(limits.body_bytes_max, (limits.message_bytes_max + 2) / 3 * 4);
  return limits;
}

} // namespace

caucus::result<std::shared_ptr<void>>
open_client_ports(store_options& options, const client_router& router,
                  const std::shared_ptr<port::tls_server>& tls) {
  const auto serve = [&router](const auto& request) { router.serve(request); };
  const auto serve_status = [&router](const auto& request) { router.serve_status(request); };
  const auto server = std::make_shared<port::port_server>(
    port_limits_for(options.api), tls,
    port::port_handlers{.on_call = serve, .on_request = serve, .on_status_request = serve_status});
  for (auto& listener : options.listeners) {
    const auto bound = server->listen(listener);
    if (!bound)
      return caucus::error{bound.reason().code, "can't serve clients at "
                                                  + to_string(listener.address) + ": "
                                                  + bound.reason().what};
    listener.address.port = bound->port;
  }
  server->start();
  return std::shared_ptr<void>{server};
}

} // namespace kv
