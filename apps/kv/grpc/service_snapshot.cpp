#include "apps/kv/grpc/etcd_service.hpp"

namespace kv {

void etcd_service::snapshot(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, unimplemented_call);
}

} // namespace kv
