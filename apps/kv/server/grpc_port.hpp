#pragma once

#include "apps/kv/etcd/front.hpp"
#include "apps/kv/server/client_gate.hpp"
#include "base/endpoint.hpp"
#include "base/result.hpp"

namespace kv {

/// Serves etcd's API over gRPC as long as it lives. All that the rest of the program knows of gRPC,
/// which a build may lack.
struct grpc_port {
  static bool is_built_in();
  /// Precondition: `is_built_in()`.
  static caucus::result<grpc_port> open(const caucus::endpoint& where, const etcd_front& store,
                                        std::shared_ptr<client_gate> gate);

  caucus::endpoint address; ///< With the port that was bound, if it was to be any.
  std::shared_ptr<const void> serves;
};

} // namespace kv
