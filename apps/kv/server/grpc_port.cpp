#include "apps/kv/server/grpc_port.hpp"

#ifdef CAUCUS_KV_HAS_GRPC
#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/server.hpp"
#endif

namespace kv {

#ifdef CAUCUS_KV_HAS_GRPC

bool grpc_port::is_built_in() { return true; }

caucus::result<grpc_port> grpc_port::open(const caucus::endpoint& where, const etcd_front& store) {
  const auto server = std::make_shared<rpc::server>(
    [service = etcd_service{store}](const rpc::call_ptr& x) { service.serve(x); });
  const auto listening = server->listen(where);
  if (!listening)
    return listening.reason();
  return grpc_port{*listening, server};
}

#else

bool grpc_port::is_built_in() { return false; }

caucus::result<grpc_port> grpc_port::open(const caucus::endpoint& /*where*/,
                                          const etcd_front& /*store*/) {
  return caucus::error{caucus::errc::invalid_option, "this program was built without gRPC"};
}

#endif

} // namespace kv
