#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"

#include <nlohmann/json.hpp>

#include <string_view>

namespace caucus_tool {

using json = nlohmann::json;

/// A node's successful response to an HTTP request.
struct node_response {
  caucus::endpoint from;
  std::string text; ///< The body as received, without trailing line breaks.
  json fields;      ///< The parsed body, which is always a JSON object.
};

// A node of another release may omit a field or give it another type. These accessors then return
// an empty string, 0, false or an empty array, so that the rest of the response can still be shown.

inline std::string string_field(const json& object, const char* field) {
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string{};
}

inline int64_t int_field(const json& object, const char* field) {
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_number() ? found->get<int64_t>() : 0;
}

inline bool bool_field(const json& object, const char* field) {
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_boolean() && found->get<bool>();
}

inline const json& array_field(const json& object, const char* field) {
  static const json empty_array = json::array();
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_array() ? *found : empty_array;
}

/// Formats a JSON array as `1,2,3`, or as `-` if it is empty.
inline std::string join_with_commas(const json& list) {
  std::string text;
  for (const auto& element : list)
    text += (text.empty() ? "" : ",")
            + (element.is_string() ? element.get<std::string>() : element.dump());
  return text.empty() ? "-" : text;
}

/// Where the tool reaches `node`, an element of a list in `response`. The responder is reached
/// where it has just answered, even if it lists another address for itself.
inline caucus::result<caucus::endpoint> address_in_list(const node_response& response,
                                                        const json& node) {
  if (int_field(node, "node") == int_field(response.fields, "node"))
    return response.from;
  return caucus::parse_endpoint(string_field(node, "address"));
}

} // namespace caucus_tool
