#pragma once

// The bodies of the routes that `caucus skip` uses (docs/reference/admin-api.md).

#include "actors/skips/skip_rule.hpp"

#include <nlohmann/json.hpp>

namespace caucus::skips {

/// In the order of `skip_step`.
inline constexpr auto skip_verbs =
  std::to_array<std::pair<std::string_view, skip_step>>({{"promise-skip", skip_step::promise},
                                                         {"decide-skip", skip_step::decide},
                                                         {"release-skip", skip_step::release}});

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(handler_call, index, time_ns, position)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(replica_report, finished, unknown_until, since_ns, stopped_in,
                                   promised, decided, members, configuration, problem,
                                   needs_restart)

} // namespace caucus::skips
