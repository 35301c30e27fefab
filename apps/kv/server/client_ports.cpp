#include "apps/kv/server/client_ports.hpp"

#include "apps/kv/grpc/server.hpp"
#include "transport/http/server.hpp"

namespace kv {

caucus::result<std::shared_ptr<void>> open_client_ports(store_options& options,
                                                        const client_router& router) {
  const auto servers = std::make_shared<std::vector<std::shared_ptr<void>>>();
  for (auto& listener : options.listeners) {
    const auto listen = [&](auto server) {
      servers->push_back(server);
      return server->listen(listener.address);
    };
    const auto serve = [&router](const auto& request) { router.serve(request); };
    const auto bound = listener.option == "--grpc"
                         ? listen(std::make_shared<rpc::server>(serve))
                         : listen(std::make_shared<caucus::http::server>(
                           caucus::http::server_limits{.body_bytes_max = size_t{4} << 20,
                                                       .partial_bytes_max = size_t{1} << 30},
                           serve));
    if (!bound)
      return caucus::error{bound.reason().code, "can't serve clients at "
                                                  + to_string(listener.address) + ": "
                                                  + bound.reason().what};
    listener.address.port = bound->port;
  }
  return std::shared_ptr<void>{servers};
}

} // namespace kv
