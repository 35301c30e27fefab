#pragma once

#include "base/log.hpp"

#include <string_view>

namespace caucus {

/// What a line on standard error begins with, so that systemd's journal knows its level: `<4>`, as
/// in sd-daemon(3). Empty if standard error goes elsewhere.
std::string_view journal_prefix(log_level level);

} // namespace caucus
