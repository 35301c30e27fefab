#pragma once

#include "base/generation.hpp"
#include "base/rng.hpp"

#include <string_view>
#include <vector>

namespace caucus::cluster {

/// One actor on each group worker. They divide the groups among themselves by name.
template <class Handle>
struct per_worker {
  std::vector<Handle> all{};

  [[nodiscard]] const Handle& of(std::string_view group) const {
    return all[all.size() == 1 ? 0 : rng::mix(hash_group(group, 1).value()) % all.size()];
  }
};

} // namespace caucus::cluster
