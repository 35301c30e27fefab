#include "apps/caucus/text/time_format.hpp"

#include <algorithm>
#include <array>
#include <ctime>

namespace caucus_tool {

std::string format_clock_time(int64_t ms_since_1970) {
  const std::time_t seconds = ms_since_1970 / 1000;
  const std::time_t now = std::time(nullptr);
  std::tm then{};
  std::tm today{};
  std::array<char, 32> text{};
  if (localtime_r(&seconds, &then) == nullptr || localtime_r(&now, &today) == nullptr)
    return "?";
  const bool is_today = then.tm_yday == today.tm_yday && then.tm_year == today.tm_year;
  return {text.data(), std::strftime(text.data(), text.size(),
                                     is_today ? "%H:%M:%S" : "%Y-%m-%d %H:%M:%S", &then)};
}

std::string format_duration(int64_t ms) {
  const auto seconds = std::max<int64_t>(ms, 0) / 1000;
  if (seconds < 120)
    return std::to_string(seconds) + " s";
  if (seconds < 2 * 3600)
    return std::to_string(seconds / 60) + " min";
  if (seconds < 48 * 3600)
    return std::to_string(seconds / 3600) + " h";
  return std::to_string(seconds / 86400) + " d";
}

} // namespace caucus_tool
