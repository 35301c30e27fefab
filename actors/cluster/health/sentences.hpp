#pragma once

#include "base/ids.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// Returns "node 1", "nodes 1 and 2" or "nodes 1, 2 and 3". With the conjunction "or", returns
/// "node 1, 2 or 3".
std::string format_nodes(const std::vector<node_id>& nodes, std::string_view conjunction = "and");

/// Formats a duration coarsely: "40 s", "5 min", "3 h" or "2 days".
std::string format_duration(int64_t time_ms);

/// Capitalizes the text and ends it with a full stop. An empty text stays empty.
std::string as_sentence(std::string text);

/// Replaces control characters, which text from users may contain, with spaces.
std::string to_single_line(std::string text);

/// Puts the text on one line and truncates it at a UTF-8 character boundary. For text of any
/// length, such as an exception's message.
std::string to_short_line(std::string text);

} // namespace caucus
