#pragma once

#include "actors/admin/status/destination_report.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(destination_report::figures, waiting, running, failing, held,
                                   unconfigured, is_paused, is_disabled, has_held_groups,
                                   last_failure)

} // namespace caucus
