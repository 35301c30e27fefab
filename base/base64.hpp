#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caucus {

/// With padding, and + and / as the last two digits.
void append_base64(std::string& to, std::string_view bytes);

/// Also without padding, and with - and _ instead of + and /. None if it is anything else.
std::optional<std::string> from_base64(std::string_view text);

} // namespace caucus
