#pragma once

#include <nlohmann/json.hpp>

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace kv {

using json = nlohmann::json;

/// Serializes JSON. Bytes that aren't valid UTF-8 are replaced instead of causing an exception.
std::string to_json_text(const json& item);

/// Whether the bytes are valid UTF-8, as a JSON string must be.
bool is_utf8(const std::string& bytes);

/// Parses the first JSON value in `text` and ignores the rest. An empty text gives an empty object.
/// On invalid JSON, sets `error` to the parser's message.
json parse_first_json(const std::string& text, std::string& error);

/// Parses a sequence of JSON values. On invalid JSON, sets `error` to the parser's message and
/// returns the values before it.
std::vector<json> parse_json_sequence(const std::string& text, std::string& error);

/// Reads the fields of a JSON object by protobuf's JSON mapping: names are in snake_case or
/// lowerCamelCase, 64-bit numbers may be strings, bytes are base64, and null counts as absent. The
/// getters return a default for an absent or invalid field, so read all fields and then check the
/// error.
class json_fields {
public:
  /// The first error is stored in `error`. Both arguments must outlive this object.
  json_fields(const json& object, std::string& error);

  [[nodiscard]] bool has(std::string_view name) const { return find(name) != nullptr; }
  std::string bytes(std::string_view name) const;
  int64_t number(std::string_view name) const;
  bool flag(std::string_view name) const;
  /// Reads an enum. `names` lists the names of its values in order, starting with 0.
  template <class T>
  T choice(std::string_view name, std::initializer_list<std::string_view> names) const {
    return static_cast<T>(choice_index(name, names));
  }
  /// Returns an empty object if the field is absent.
  [[nodiscard]] const json& object(std::string_view name) const;
  /// Returns an empty list if the field is absent.
  [[nodiscard]] const json& list(std::string_view name) const;

private:
  [[nodiscard]] const json* find(std::string_view name) const;
  size_t choice_index(std::string_view name, std::initializer_list<std::string_view> names) const;
  void set_error(std::string_view name, const char* expected) const;

  const json& object_;
  std::string& error_;
};

} // namespace kv
