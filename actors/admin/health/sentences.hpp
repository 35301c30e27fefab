#pragma once

#include "base/ids.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// "node 1", "nodes 1 and 2", "nodes 1, 2 and 3"; with `last` "or": "node 1, 2 or 3".
std::string name_nodes(const std::vector<node_id>& nodes, std::string_view last = "and");

/// "40 s", "5 min", "3 h", "2 days": as exact as people need it.
std::string how_long(int64_t time_ms);

/// With a capital letter and a full stop; empty stays empty.
std::string as_sentence(std::string text);

/// With spaces for control characters: what users write may have any.
std::string in_one_line(std::string text);

/// On one line and not endless, whatever a program's exception said.
std::string in_short(std::string text);

} // namespace caucus
