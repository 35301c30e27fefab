#pragma once

#include "apps/kv/store/request_check.hpp"

#include <chrono>

namespace kv {

/// The settings of one node for its clients' requests. The defaults are the same as etcd's.
struct api_settings {
  /// The limit for a command must exceed this by `request_headroom_bytes`.
  size_t request_bytes_max = 1'572'864;
  size_t transaction_operations_max = operations_max; ///< For each list of a transaction.
  std::chrono::seconds token_idle_time{300};
  unsigned bcrypt_cost = 10;
  size_t learners_max = 1;

  /// The ports accept this much more than the limit, so that clients get etcd's own error.
  static constexpr size_t request_headroom_bytes = size_t{512} << 10;
};

} // namespace kv
