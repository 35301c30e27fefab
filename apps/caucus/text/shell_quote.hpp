#pragma once

#include <string>

namespace caucus_tool {

/// Quotes `text` for a POSIX shell if necessary, so that users can paste the commands that we
/// print.
std::string shell_quote(const std::string& text);

} // namespace caucus_tool
