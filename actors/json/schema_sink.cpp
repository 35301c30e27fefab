#include "actors/json/schema_sink.hpp"

#include <algorithm>

namespace caucus::json_codec {

namespace {

std::string name_of_unit(intmax_t numerator, intmax_t denominator) {
  if (numerator == 1)
    switch (denominator) {
      case 1: return "Seconds";
      case 1'000: return "Milliseconds";
      case 1'000'000: return "Microseconds";
      case 1'000'000'000: return "Nanoseconds";
      default: break;
    }
  return "Units of " + std::to_string(numerator)
         + (denominator == 1 ? "" : "/" + std::to_string(denominator)) + " seconds";
}

} // namespace

void schema_sink::add(schema x) {
  if (!unit_.empty())
    x["description"] = std::exchange(unit_, {});
  if (open_.empty()) {
    made_ = std::move(x);
    return;
  }
  auto& top = open_.back();
  top.next.type = std::move(x);
  top.parts.push_back(std::exchange(top.next, {}));
}

void schema_sink::null() { add({{"type", "null"}}); }

void schema_sink::boolean(bool /*x*/) { add({{"type", "boolean"}}); }

void schema_sink::integer(uint64_t /*x*/, integer_type type) {
  if (type.bits <= 32) {
    const auto values = int64_t{1} << type.bits;
    const auto min = type.is_signed ? -values / 2 : 0;
    return add({{"type", "integer"}, {"minimum", min}, {"maximum", min + values - 1}});
  }
  const auto* format = type.is_signed ? "int64" : "uint64";
  const schema digits{{"type", "string"},
                      {"format", format},
                      {"pattern", type.is_signed ? "^-?[0-9]+$" : "^[0-9]+$"}};
  const schema number{{"type", "integer"}, {"format", format}};
  add(is_request_ ? schema{{"oneOf", schema::array({number, digits})}} : digits);
}

void schema_sink::floating(double /*x*/, unsigned bits) {
  schema number{{"type", "number"}, {"format", bits == 32 ? "float" : "double"}};
  if (is_request_)
    return add(std::move(number));
  const schema not_finite{{"type", "string"}, {"enum", {"NaN", "Infinity", "-Infinity"}}};
  add({{"oneOf", schema::array({number, not_finite})}});
}

void schema_sink::text(std::string_view /*x*/) { add({{"type", "string"}}); }

void schema_sink::bytes(std::string_view /*x*/) {
  add({{"type", "string"}, {"contentEncoding", "base64"}});
}

void schema_sink::unit(intmax_t numerator, intmax_t denominator, bool is_since_epoch) {
  unit_ = name_of_unit(numerator, denominator) + (is_since_epoch ? " since the epoch." : ".");
}

void schema_sink::field(std::string_view name, bool is_required) {
  open_.back().next = {std::string{name}, is_required};
}

bool schema_sink::begin(shape what, const std::type_info* type, size_t size) {
  const auto is_same = [&](const auto& x) { return x.type != nullptr && *x.type == *type; };
  if (type != nullptr && std::ranges::any_of(open_, is_same)) {
    add({{"description", "The same type as a value that contains this one."}});
    return false;
  }
  open_.push_back({what, type, size});
  return true;
}

void schema_sink::end() {
  auto type = schema_of(open_.back());
  open_.pop_back();
  add(std::move(type));
}

schema_sink::schema schema_sink::schema_of(const open_container& x) const {
  const auto element = x.parts.empty() ? schema::object() : x.parts.back().type;
  switch (x.what) {
    case shape::list: return {{"type", "array"}, {"items", element}};
    case shape::array:
      return {{"type", "array"}, {"items", element}, {"minItems", x.size}, {"maxItems", x.size}};
    case shape::map: return {{"type", "object"}, {"additionalProperties", element}};
    case shape::optional: return {{"anyOf", schema::array({element, {{"type", "null"}}})}};
    case shape::record:
      if (x.parts.empty() || x.parts.front().name)
        return schema_of_object(x.parts);
      break;
    case shape::tuple: break;
  }
  schema made{{"type", "array"}, {"minItems", x.parts.size()}, {"maxItems", x.parts.size()}};
  for (const auto& one : x.parts)
    made["prefixItems"].push_back(one.type);
  return made;
}

schema_sink::schema schema_sink::schema_of_object(const std::vector<part>& fields) const {
  schema made{{"type", "object"}, {"properties", schema::object()}};
  for (size_t i = 0; i < fields.size(); ++i) {
    const auto name = fields[i].name.value_or(std::to_string(i));
    if (made["properties"].contains(name))
      continue;
    made["properties"][name] = fields[i].type;
    if (fields[i].is_required)
      made["required"].push_back(name);
  }
  if (is_request_) // A newer program may add fields to its responses.
    made["additionalProperties"] = false;
  return made;
}

} // namespace caucus::json_codec
