#pragma once

#include <cstdint>
#include <string>

namespace caucus_tool {

/// Formats a time as `14:05:09` in the local time zone, preceded by the date unless that is today.
std::string format_clock_time(int64_t ms_since_1970);

/// Formats a duration in one unit, rounded down: `12 s`, `5 min`, `3 h` or `2 d`.
std::string format_duration(int64_t ms);

} // namespace caucus_tool
