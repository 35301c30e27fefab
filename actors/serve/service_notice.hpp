#pragma once

#include <string_view>

namespace caucus::lifecycle {

/// Tells systemd a state such as `READY=1`, as sd_notify(3) describes. Does nothing if the program
/// isn't its service.
void notify_systemd(std::string_view state);

} // namespace caucus::lifecycle
