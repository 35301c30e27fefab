#pragma once

#include "apps/kv/store/request_check.hpp"

#include <chrono>

namespace kv {

/// The settings of one node for its clients' requests. The default numbers are etcd's.
struct api_settings {
  /// The limit for a command must exceed this by `request_headroom_bytes`.
  size_t request_bytes_max = 1'572'864;
  size_t transaction_operations_max = operations_max; ///< For each list of a transaction.
  std::chrono::seconds token_idle_time{300};
  unsigned bcrypt_cost = 10;
  size_t learners_max = 1;
  /// Renewing a lease needs no user, as in etcd 3.4. `etcd grpc-proxy` depends on that.
  bool has_open_renewals = false;

  /// The ports accept this much more than the limit, so that clients get etcd's own error.
  static constexpr size_t request_headroom_bytes = size_t{512} << 10;
};

} // namespace kv
