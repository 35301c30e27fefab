#pragma once

#include "membership/founding.hpp"

namespace caucus {

/// The origin of a cluster that `caucus init` has founded without a backup. On disk.
inline constexpr const char* init_origin_name = "init";

/// Whether the cluster has begun with a backup, or with a survivor of another cluster.
inline bool has_begun_with_data(const membership::founding& founding) {
  const auto name = membership::origin_name(founding);
  return !name.empty() && name != init_origin_name;
}

} // namespace caucus
