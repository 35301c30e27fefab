#include "apps/kv/protocol/json_fields.hpp"

#include "base/base64.hpp"

#include <cctype>
#include <charconv>
#include <cmath>
#include <sstream>

namespace kv {

namespace {

const json empty_object = json::object();
const json empty_list = json::array();

/// Converts a name such as `range_end` to `rangeEnd`.
std::string to_camel_case(std::string_view name) {
  std::string text;
  for (size_t i = 0; i < name.size(); ++i)
    if (name[i] == '_' && i + 1 < name.size())
      text += static_cast<char>(std::toupper(static_cast<unsigned char>(name[++i])));
    else
      text += name[i];
  return text;
}

std::optional<int64_t> to_number(const json& item) {
  if (item.is_number_unsigned())
    return item.get<uint64_t>() > INT64_MAX ? std::nullopt : std::optional{item.get<int64_t>()};
  if (item.is_number_integer())
    return item.get<int64_t>();
  if (item.is_number_float()) {
    // Accepts 5.0, but nothing above 2^53, where doubles are inexact.
    const auto value = item.get<double>();
    return std::trunc(value) == value && std::abs(value) <= 0x1p53
             ? std::optional{static_cast<int64_t>(value)}
             : std::nullopt;
  }
  if (!item.is_string())
    return std::nullopt;
  const auto& text = item.get_ref<const std::string&>();
  int64_t value = 0;
  const auto end = text.data() + text.size();
  const auto [parsed_end, status] = std::from_chars(text.data(), end, value);
  return status == std::errc{} && parsed_end == end ? std::optional{value} : std::nullopt;
}

} // namespace

std::string to_json_text(const json& item) {
  return item.dump(-1, ' ', false, json::error_handler_t::replace);
}

bool is_utf8(const std::string& bytes) {
  try {
    static_cast<void>(json(bytes).dump());
    return true;
  } catch (const json::type_error&) {
    return false;
  }
}

json parse_first_json(const std::string& text, std::string& error) {
  if (auto whole = json::parse(text, nullptr, false); !whole.is_discarded())
    return whole;
  json first = json::object();
  std::istringstream rest{text};
  try {
    if (rest >> std::ws && !rest.eof())
      rest >> first;
  } catch (const json::exception& exception) {
    error = exception.what();
  }
  return first;
}

std::vector<json> parse_json_sequence(const std::string& text, std::string& error) {
  std::vector<json> values;
  std::istringstream rest{text};
  try {
    while (rest >> std::ws && !rest.eof()) {
      json value;
      rest >> value;
      values.push_back(std::move(value));
    }
  } catch (const json::exception& exception) {
    error = exception.what();
  }
  return values;
}

json_fields::json_fields(const json& object, std::string& error)
  : object_{object.is_object() ? object : empty_object}, error_{error} {
  if (!object.is_object() && error_.empty())
    error_ = "expected a JSON object";
}

const json* json_fields::find(std::string_view name) const {
  auto found = object_.find(std::string{name});
  if (found == object_.end() && name.find('_') != name.npos)
    found = object_.find(to_camel_case(name));
  return found == object_.end() || found->is_null() ? nullptr : &*found;
}

void json_fields::set_error(std::string_view name, const char* expected) const {
  if (error_.empty())
    error_ = "field " + std::string{name} + ": expected " + expected;
}

std::string json_fields::bytes(std::string_view name) const {
  const auto* field = find(name);
  if (field == nullptr)
    return {};
  auto parsed =
    field->is_string() ? caucus::from_base64(field->get_ref<const std::string&>()) : std::nullopt;
  if (!parsed)
    set_error(name, "base64");
  return parsed ? *std::move(parsed) : std::string{};
}

int64_t json_fields::number(std::string_view name) const {
  const auto* field = find(name);
  if (field == nullptr)
    return 0;
  const auto parsed = to_number(*field);
  if (!parsed)
    set_error(name, "a whole number of 64 bits");
  return parsed.value_or(0);
}

bool json_fields::flag(std::string_view name) const {
  const auto* field = find(name);
  if (field != nullptr && !field->is_boolean())
    set_error(name, "true or false");
  return field != nullptr && field->is_boolean() && field->get<bool>();
}

size_t json_fields::choice_index(std::string_view name,
                                 std::initializer_list<std::string_view> names) const {
  const auto* field = find(name);
  if (field == nullptr)
    return 0;
  if (field->is_string()) {
    for (size_t i = 0; i < names.size(); ++i)
      if (field->get_ref<const std::string&>() == names.begin()[i])
        return i;
  } else if (const auto number = field->is_number() ? to_number(*field) : std::nullopt) {
    if (*number >= 0 && static_cast<uint64_t>(*number) < names.size())
      return static_cast<size_t>(*number);
  }
  set_error(name, "one of the names that the API has for it");
  return 0;
}

const json& json_fields::object(std::string_view name) const {
  const auto* field = find(name);
  if (field != nullptr && !field->is_object())
    set_error(name, "an object");
  return field != nullptr && field->is_object() ? *field : empty_object;
}

const json& json_fields::list(std::string_view name) const {
  const auto* field = find(name);
  if (field != nullptr && !field->is_array())
    set_error(name, "a list");
  return field != nullptr && field->is_array() ? *field : empty_list;
}

} // namespace kv
