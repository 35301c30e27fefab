#pragma once

#include <string>
#include <string_view>

namespace caucus {

// These functions keep users' texts from sending control sequences to an operator's terminal.

/// Escapes control characters (also those beyond ASCII), bidirectional marks and bytes that aren't
/// valid UTF-8, in the forms `\x1b` and `\u202e`.
std::string printable(std::string_view text);

/// Like `printable`, but keeps line feeds.
std::string printable_lines(std::string_view text);

/// Like `printable`, but uses JSON's escapes, so that the text still parses to the same value.
std::string printable_json(std::string_view text);

/// The number of terminal columns that `text` occupies. `text` must already be printable.
size_t display_width(std::string_view text);

} // namespace caucus
