#pragma once

#include "base/ascii_case.hpp"

#include <string_view>

namespace caucus::http {

/// Whether the value of a `Content-Type` is this type. Parameters such as a charset may follow.
inline bool is_media_type(std::string_view value, std::string_view type) {
  value = value.substr(0, value.find(';'));
  value = value.substr(0, value.find_last_not_of(" \t") + 1);
  value.remove_prefix(std::min(value.find_first_not_of(" \t"), value.size()));
  return equal_without_case(value, type);
}

/// Whether the value of an `Accept` names this type. Wildcards don't count.
inline bool accepts_by_name(std::string_view value, std::string_view type) {
  for (size_t first = 0, end = 0; first < value.size(); first = end + 1) {
    end = std::min(value.find(',', first), value.size());
    if (is_media_type(value.substr(first, end - first), type))
      return true;
  }
  return false;
}

} // namespace caucus::http
