#pragma once

#include "caucus/detail/json_cursor.hpp"

#include <algorithm>

namespace caucus::users {

/// A null value unless `object` is an object with this member.
inline const json_codec::value& member_of(const json_codec::value& object, std::string_view name) {
  static const json_codec::value none;
  const auto found = std::ranges::find(object.children, name, &json_codec::value::key);
  return object.is == json_codec::value::type::object && found != object.children.end() ? *found
                                                                                        : none;
}

/// Empty unless the member is a string.
inline std::string_view text_of(const json_codec::value& object, std::string_view name) {
  const auto* member = &member_of(object, name);
  return member->is == json_codec::value::type::text ? member->text : std::string_view{};
}

} // namespace caucus::users
