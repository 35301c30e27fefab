#include "actors/gateway/arguments.hpp"

#include "actors/json/parse.hpp"
#include "actors/json/schema_sink.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/workers/thrown.hpp"
#include "base/utf8.hpp"
#include "caucus/named_actors.hpp"

namespace caucus::gateway {

namespace {

using json_codec::value;

failure wrong_field(const std::string& path, const std::string& fault) {
  return {.code = "invalid_argument",
          .message = (path.empty() ? "the request" : "'" + path + "'") + " " + fault,
          .more_fields = R"(,"path":)" + json_codec::quoted(path)};
}

read_arguments arguments_from(const exposed_message& message, const value& json) {
  json_codec::cursor from{json};
  std::string bytes;
  try { // The application's `inspect`.
    const auto failed = message.read_arguments(from, message.argument_names, bytes);
    if (!failed)
      return bytes;
    return wrong_field(from.error_path(), from.error_message().empty()
                                            ? "isn't valid: " + to_string(failed)
                                            : from.error_message());
  } catch (...) {
    return wrong_field("", "isn't valid: " + describe_thrown());
  }
}

/// Whether a parameter of this type is given without JSON's quotes.
bool takes_plain_text(const json_codec::schema_sink::schema& type) {
  return type.contains("anyOf") ? takes_plain_text(type["anyOf"].front())
                                : type.value("type", "") == "string";
}

/// Text that isn't JSON stays text, so that the reader says which type it wants.
value parameter_value(std::string text, bool is_plain) {
  auto parsed = is_plain ? error{errc::malformed, {}} : json_codec::parse(text);
  return parsed ? *std::move(parsed) : value{value::type::text, std::move(text)};
}

} // namespace

read_arguments arguments_from_body(const exposed_message& message, std::string_view body) {
  const auto json = json_codec::parse(body.empty() ? "{}" : body);
  if (!json)
    return failure_of(error{json.reason().code, "the request is refused: " + json.reason().what});
  if (message.argument_count == 0 && json->is == value::type::null)
    return std::string{};
  return arguments_from(message, *json);
}

read_arguments arguments_from_query(const exposed_message& message, std::string_view query) {
  if (!http::from_percent(query))
    return wrong_field("", "has a query that isn't percent-encoded");
  auto parameters = http::parameters_of(query);
  const auto& names = message.argument_names;
  if (std::ranges::find(names, last_event_parameter) == names.end())
    std::erase_if(parameters, [](const auto& x) { return x.first == last_event_parameter; });
  if (parameters.size() == 1 && parameters.front().first == "arguments"
      && std::ranges::find(names, "arguments") == names.end())
    return arguments_from_body(message, parameters.front().second);
  if (names.empty() && message.argument_count != 0)
    return wrong_field("arguments", "must be the only parameter, with the arguments as JSON");
  json_codec::schema_sink types{json_codec::schema_sink::direction::request};
  if (!parameters.empty())
    static_cast<void>(message.describe_arguments(names, types));
  value object{value::type::object};
  for (auto& [name, text] : parameters) {
    if (std::ranges::find(names, name) == names.end())
      return wrong_field(name.substr(0, actor_name_bytes_max), "isn't a known parameter");
    if (std::ranges::find(object.children, name, &value::key) != object.children.end())
      return wrong_field(name, "is given twice");
    if (!is_utf8(text))
      return wrong_field(name, "isn't UTF-8");
    const bool is_plain = takes_plain_text(types.made().at("properties").at(name));
    object.children.push_back(parameter_value(std::move(text), is_plain));
    object.children.back().key = name;
  }
  return arguments_from(message, object);
}

} // namespace caucus::gateway
