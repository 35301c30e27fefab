#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace caucus {

/// Writes a nlohmann value as one line. Bytes that aren't UTF-8, as in a group's name, are
/// replaced.
template <class Json = nlohmann::ordered_json>
std::string to_json_body(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

} // namespace caucus
