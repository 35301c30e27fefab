#pragma once

#include "caucus/detail/handler_table.hpp"

namespace caucus::data {

/// The bytes in the versions that a reader knows, as far as this program can write those.
inline std::string for_reader(decltype(versioned_value::convert) convert, std::string_view bytes,
                              const type_versions& known) {
  conversion older{.limits = known};
  return !known.empty() && convert && !convert(bytes, older) && older.has_lowered()
           ? std::move(older.bytes)
           : std::string{bytes};
}

} // namespace caucus::data
