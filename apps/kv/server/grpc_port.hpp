#pragma once

#include "apps/kv/etcd/api_backend.hpp"
#include "apps/kv/server/client_gate.hpp"
#include "base/endpoint.hpp"
#include "base/result.hpp"

namespace kv {

/// Serves etcd's API over gRPC for as long as `server_handle` is held. The rest of the program uses
/// gRPC only through this type, because a build may lack it.
struct grpc_port {
  static bool is_built_in();
  /// Precondition: `is_built_in()`.
  static caucus::result<grpc_port> open(const caucus::endpoint& address, const api_backend& backend,
                                        std::shared_ptr<client_gate> gate);

  caucus::endpoint address; ///< The bound address, with the actual port if 0 was requested.
  std::shared_ptr<const void> server_handle;
};

} // namespace kv
