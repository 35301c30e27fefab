#pragma once

#include "caucus/detail/spelling/caf_version.hpp"

#include <caf/actor_system_config.hpp>

namespace caucus::spelling {

/// The words of the command line that belong to no option.
inline std::vector<std::string> stray_arguments(const caf::actor_system_config& config) {
#if CAUCUS_CAF_VERSION < 10000
  return config.remainder;
#else
  return {config.remainder().begin(), config.remainder().end()};
#endif
}

} // namespace caucus::spelling
