#pragma once

#include "membership/configuration_pool.hpp"

#include <mutex>

namespace caucus {

/// The `configuration_pool` of a node's replicas. Thread-safe.
class shared_configurations {
public:
  [[nodiscard]] membership::configuration_ptr operator()(membership::configuration_ptr x) {
    const std::lock_guard guard{mutex_};
    return pool_.share(std::move(x));
  }

private:
  std::mutex mutex_;
  membership::configuration_pool pool_;
};

} // namespace caucus
