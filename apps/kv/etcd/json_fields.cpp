#include "apps/kv/etcd/json_fields.hpp"

#include "base/base64.hpp"

#include <cctype>
#include <charconv>
#include <cmath>
#include <sstream>

namespace kv {

namespace {

const json empty_object = json::object();
const json empty_list = json::array();

/// `range_end` as `rangeEnd`.
std::string camel(std::string_view name) {
  std::string text;
  for (size_t i = 0; i < name.size(); ++i)
    if (name[i] == '_' && i + 1 < name.size())
      text += static_cast<char>(std::toupper(static_cast<unsigned char>(name[++i])));
    else
      text += name[i];
  return text;
}

std::optional<int64_t> to_number(const json& x) {
  if (x.is_number_unsigned())
    return x.get<uint64_t>() > INT64_MAX ? std::nullopt : std::optional{x.get<int64_t>()};
  if (x.is_number_integer())
    return x.get<int64_t>();
  if (x.is_number_float()) {
    const auto value = x.get<double>(); // 5.0 is a whole number; above 2^53 none is exact.
    return std::trunc(value) == value && std::abs(value) <= 0x1p53
             ? std::optional{static_cast<int64_t>(value)}
             : std::nullopt;
  }
  if (!x.is_string())
    return std::nullopt;
  const auto& text = x.get_ref<const std::string&>();
  int64_t value = 0;
  const auto end = text.data() + text.size();
  const auto [read_to, failed] = std::from_chars(text.data(), end, value);
  return failed == std::errc{} && read_to == end ? std::optional{value} : std::nullopt;
}

} // namespace

std::string to_text(const json& x) {
  return x.dump(-1, ' ', false, json::error_handler_t::replace);
}

bool is_text(const std::string& x) {
  try {
    static_cast<void>(json(x).dump());
    return true;
  } catch (const json::type_error&) {
    return false;
  }
}

json read_first(const std::string& text, std::string& wrong) {
  if (auto whole = json::parse(text, nullptr, false); !whole.is_discarded())
    return whole;
  json first = json::object();
  std::istringstream rest{text};
  try {
    if (rest >> std::ws && !rest.eof())
      rest >> first;
  } catch (const json::exception& failed) {
    wrong = failed.what();
  }
  return first;
}

std::vector<json> read_all(const std::string& text, std::string& wrong) {
  std::vector<json> all;
  std::istringstream rest{text};
  try {
    while (rest >> std::ws && !rest.eof()) {
      json one;
      rest >> one;
      all.push_back(std::move(one));
    }
  } catch (const json::exception& failed) {
    wrong = failed.what();
  }
  return all;
}

json_fields::json_fields(const json& object, std::string& wrong)
  : object_{object.is_object() ? object : empty_object}, wrong_{wrong} {
  if (!object.is_object() && wrong_.empty())
    wrong_ = "expected a JSON object";
}

const json* json_fields::find(std::string_view name) const {
  auto found = object_.find(std::string{name});
  if (found == object_.end() && name.find('_') != name.npos)
    found = object_.find(camel(name));
  return found == object_.end() || found->is_null() ? nullptr : &*found;
}

void json_fields::refuse(std::string_view name, const char* expected) const {
  if (wrong_.empty())
    wrong_ = "field " + std::string{name} + ": expected " + expected;
}

std::string json_fields::bytes(std::string_view name) const {
  const auto* x = find(name);
  if (x == nullptr)
    return {};
  auto read = x->is_string() ? caucus::from_base64(x->get_ref<const std::string&>()) : std::nullopt;
  if (!read)
    refuse(name, "base64");
  return read ? *std::move(read) : std::string{};
}

int64_t json_fields::number(std::string_view name) const {
  const auto* x = find(name);
  if (x == nullptr)
    return 0;
  const auto read = to_number(*x);
  if (!read)
    refuse(name, "a whole number of 64 bits");
  return read.value_or(0);
}

bool json_fields::flag(std::string_view name) const {
  const auto* x = find(name);
  if (x != nullptr && !x->is_boolean())
    refuse(name, "true or false");
  return x != nullptr && x->is_boolean() && x->get<bool>();
}

size_t json_fields::index(std::string_view name,
                          std::initializer_list<std::string_view> names) const {
  const auto* x = find(name);
  if (x == nullptr)
    return 0;
  if (x->is_string()) {
    for (size_t i = 0; i < names.size(); ++i)
      if (x->get_ref<const std::string&>() == names.begin()[i])
        return i;
  } else if (const auto number = x->is_number() ? to_number(*x) : std::nullopt) {
    if (*number >= 0 && static_cast<uint64_t>(*number) < names.size())
      return static_cast<size_t>(*number);
  }
  refuse(name, "one of the names that the API has for it");
  return 0;
}

const json& json_fields::object(std::string_view name) const {
  const auto* x = find(name);
  if (x != nullptr && !x->is_object())
    refuse(name, "an object");
  return x != nullptr && x->is_object() ? *x : empty_object;
}

const json& json_fields::list(std::string_view name) const {
  const auto* x = find(name);
  if (x != nullptr && !x->is_array())
    refuse(name, "a list");
  return x != nullptr && x->is_array() ? *x : empty_list;
}

} // namespace kv
