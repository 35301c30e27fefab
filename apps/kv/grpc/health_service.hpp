#pragma once

#include "apps/kv/protocol/call.hpp"

#include <mutex>
#include <vector>

namespace kv {

/// `grpc.health.v1.Health`, which needs no user. Liveness probes call it, so as in etcd, it doesn't
/// depend on a leader. Thread-safe.
class health_service : public std::enable_shared_from_this<health_service> {
public:
  /// Returns false, without touching the call, for any other service.
  bool serve(const rpc::call_ptr& call);

  /// Answers NOT_SERVING from now on, and ends the watches.
  void stop();

private:
  void check(const rpc::call_ptr& call, bool is_known_service);
  void watch(const rpc::call_ptr& call, bool is_known_service);

  std::mutex mutex_; ///< Guards the members below.
  std::vector<std::weak_ptr<rpc::call>> watches_;
  bool is_stopped_ = false;
};

} // namespace kv
