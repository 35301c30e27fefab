#pragma once

#include "base/generation.hpp"

#include <string>

namespace caucus {

/// The generation in which a group that programs open themselves has this id; 0 if there is none.
inline uint64_t generation_of(group_id group, const std::string& name) {
  constexpr uint64_t generations_max =
    1000; // Nobody backs up a group that was recreated more often.
  for (uint64_t generation = 1; generation <= generations_max; ++generation)
    if (hash_group(name, generation) == group)
      return generation;
  return 0;
}

/// The backup of a placed group can't begin a cluster without the catalog.
inline bool is_backup_of_placed_group(group_id group, const std::string& name) {
  return name.find('/') != std::string::npos && generation_of(group, name) == 0;
}

} // namespace caucus
