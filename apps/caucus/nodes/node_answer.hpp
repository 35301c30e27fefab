#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"

#include <nlohmann/json.hpp>

namespace caucus_tool {

using json = nlohmann::json;

/// What a node has said.
struct node_answer {
  caucus::endpoint from;
  std::string text; ///< As it came.
  json fields;      ///< An object.
};

// A node of another release may leave out a field or give it another type: that is no reason to
// show nothing.

inline std::string text_of(const json& x, const char* field) {
  const auto found = x.is_object() ? x.find(field) : x.end();
  return found != x.end() && found->is_string() ? found->get<std::string>() : std::string{};
}

inline int64_t number_of(const json& x, const char* field) {
  const auto found = x.is_object() ? x.find(field) : x.end();
  return found != x.end() && found->is_number() ? found->get<int64_t>() : 0;
}

inline bool truth_of(const json& x, const char* field) {
  const auto found = x.is_object() ? x.find(field) : x.end();
  return found != x.end() && found->is_boolean() && found->get<bool>();
}

/// An empty one if there is none.
inline const json& list_of(const json& x, const char* field) {
  static const json none = json::array();
  const auto found = x.is_object() ? x.find(field) : x.end();
  return found != x.end() && found->is_array() ? *found : none;
}

/// For people: `1,2,3`, or `-` for an empty list.
inline std::string with_commas(const json& list) {
  std::string text;
  for (const auto& x : list)
    text += (text.empty() ? "" : ",") + (x.is_string() ? x.get<std::string>() : x.dump());
  return text.empty() ? "-" : text;
}

} // namespace caucus_tool
