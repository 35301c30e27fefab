#pragma once

#include "base/ascii_case.hpp"

#include <charconv>
#include <optional>
#include <string_view>

namespace caucus::http {

/// Whether the value of a `Content-Type` is this type. Parameters such as a charset may follow.
inline bool is_media_type(std::string_view value, std::string_view type) {
  value = value.substr(0, value.find(';'));
  value = value.substr(0, value.find_last_not_of(" \t") + 1);
  value.remove_prefix(std::min(value.find_first_not_of(" \t"), value.size()));
  return equal_without_case(value, type);
}

/// What the value of an `Accept` says about one media range, such as `text/html` or `*/*`.
struct acceptance {
  double weight = 1;   ///< 0 refuses the range.
  size_t position = 0; ///< Where the header names it.
};

/// Returns nothing if the header doesn't name exactly this range.
inline std::optional<acceptance> find_acceptance(std::string_view value, std::string_view range) {
  for (size_t first = 0, end = 0; first < value.size(); first = end + 1) {
    end = std::min(value.find(',', first), value.size());
    auto item = value.substr(first, end - first);
    if (!is_media_type(item, range))
      continue;
    acceptance found{.position = first};
    for (auto at = item.find(';'); at != item.npos; at = item.find(';')) {
      item.remove_prefix(std::min(item.find_first_not_of(" \t", at + 1), item.size()));
      if (equal_without_case(item.substr(0, 2), "q="))
        std::from_chars(item.data() + 2, item.data() + item.size(), found.weight);
    }
    return found;
  }
  return std::nullopt;
}

/// Whether the value of an `Accept` names this type, and ranks it before JSON.
inline bool prefers_to_json(std::string_view value, std::string_view type) {
  const auto wanted = find_acceptance(value, type);
  if (!wanted || wanted->weight <= 0)
    return false;
  if (const auto json = find_acceptance(value, "application/json"))
    return wanted->weight != json->weight ? wanted->weight > json->weight
                                          : wanted->position < json->position;
  for (const auto* wildcard : {"application/*", "*/*"})
    if (const auto any = find_acceptance(value, wildcard))
      return wanted->weight >= any->weight;
  return true;
}

} // namespace caucus::http
