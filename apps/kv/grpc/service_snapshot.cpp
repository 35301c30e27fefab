#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/snapshot_sender.hpp"

namespace kv {

void etcd_service::snapshot(grpc_call call, const std::string& /*message*/) const {
  const std::shared_ptr<background_worker> worker{services_, &services_->maintenance};
  with_state_copy(
    [call, worker](const answer_origin& origin, const state_copy& state) {
      send_snapshot(call, origin, state, worker);
    },
    error_callback_for(call));
}

} // namespace kv
