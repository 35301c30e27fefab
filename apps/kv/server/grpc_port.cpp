#include "apps/kv/server/grpc_port.hpp"

#ifdef CAUCUS_KV_HAS_GRPC
#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/server.hpp"
#endif

namespace kv {

#ifdef CAUCUS_KV_HAS_GRPC

bool grpc_port::is_built_in() { return true; }

caucus::result<grpc_port> grpc_port::open(const caucus::endpoint& address,
                                          const api_backend& backend,
                                          std::shared_ptr<client_gate> gate) {
  const auto service = std::make_shared<const etcd_service>(backend);
  const auto server =
    std::make_shared<rpc::server>([service, gate = std::move(gate)](const rpc::call_ptr& call) {
      if (gate->is_open() || call->method() == "/etcdserverpb.Maintenance/Status")
        service->serve(call);
      else
        gate->pass([service, call] { service->serve(call); }, callbacks_for(call).refuse);
    });
  const auto listening = server->listen(address);
  if (!listening)
    return listening.reason();
  return grpc_port{*listening, server};
}

#else

bool grpc_port::is_built_in() { return false; }

caucus::result<grpc_port> grpc_port::open(const caucus::endpoint& /*address*/,
                                          const api_backend& /*backend*/,
                                          std::shared_ptr<client_gate> /*gate*/) {
  return caucus::error{caucus::errc::invalid_option, "this program was built without gRPC"};
}

#endif

} // namespace kv
