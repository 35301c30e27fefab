#pragma once

#include <array>
#include <string_view>

/// A value of `--accept-change` is one of these prefixes and a number.
namespace caucus::change_code {

inline constexpr std::string_view layout = "layout@";
inline constexpr std::string_view replay = "replay@";
inline constexpr std::string_view retry = "retry@";
inline constexpr std::array prefixes{layout, replay, retry};

} // namespace caucus::change_code
