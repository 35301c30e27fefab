#pragma once

#include "actors/json/parse.hpp"
#include "actors/workers/thrown.hpp"

namespace caucus::json_codec {

/// Converts another service's answer to the bytes of the log, and ignores unknown fields.
/// `read(cursor&, std::string&)` returns whether it has succeeded.
template <class Read>
result<std::string> read_answer(std::string_view json, Read read) {
  const auto parsed = parse_answer(json.empty() ? "null" : json);
  if (!parsed)
    return parsed.reason();
  cursor from{*parsed};
  from.ignore_unknown_fields();
  std::string bytes;
  try { // The application's constructors.
    if (read(from, bytes))
      return bytes;
  } catch (...) {
    return error{errc::malformed, describe_thrown()};
  }
  return error{errc::malformed, (from.error_path().empty() ? "it " : "'" + from.error_path() + "' ")
                                  + from.error_message()};
}

} // namespace caucus::json_codec
