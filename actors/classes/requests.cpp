#include "actors/classes/definition.hpp"
#include "actors/classes/request_builder.hpp"
#include "actors/json/text_sink.hpp"
#include "base/ascii_case.hpp"
#include "caucus/kind.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

namespace {

void change_request(handlers::addressed_message& message, const auto& change) {
  auto request = messaging::request_in(message);
  change(request);
  message.content.arguments = messaging::encode(request);
}

} // namespace

void call_failure::define(fields<call_failure, void>& type) {
  // `messaging::encode_failure` writes the same bytes.
  type.name("caucus::call_failure").field<&call_failure::is_unknown>("is_unknown");
  type.field<&call_failure::status>("status").field<&call_failure::message>("message");
  type.field<&call_failure::body>("body");
}

url url::absolute(std::string text) {
  url made;
  made.text_ = std::move(text);
  made.is_absolute_ = true;
  return made;
}

void url::fill(std::string_view pattern, std::initializer_list<std::string> values) {
  constexpr std::string_view placeholder = "{}";
  for (const auto& value : values) {
    const auto position = pattern.find(placeholder);
    if (position == pattern.npos) {
      mistake_ = "its path has more values than {}";
      return;
    }
    text_ += pattern.substr(0, position);
    pattern.remove_prefix(position + placeholder.size());
    // Servers resolve such segments, also if they are percent-encoded.
    if (text_.find('?') == text_.npos && (value.empty() || value == "." || value == ".."))
      mistake_ = "a value in its path is empty, '.' or '..'";
    text_ += http::to_percent(value);
  }
  if (pattern.find(placeholder) != pattern.npos)
    mistake_ = "its path has more {} than values";
  text_ += pattern;
}

std::string classes::describe_request(const value_thunks* body, type_versions& types) {
  if (body != nullptr)
    writer::list_types_of(value_list{{&body, 1}}, types);
  return std::string{messaging::outside_kind} + "(" + (body != nullptr ? body->name() : "") + ")";
}

raw_body classes::to_json_body(const value_thunks& type, std::string_view stored,
                               const type_versions* limits) {
  reader from{stored};
  json_codec::text_sink json;
  json.write_integers_as_numbers();
  json_writer to{json, limits};
  if (const auto failed = type.to_json(&from, to, nullptr))
    throw std::runtime_error{"a request's body can't be written: " + to_string(failed)};
  return {"application/json", json.take()};
}

messaging::stored_request request_builder::make(const classes::request_head& head, raw_body body) {
  messaging::stored_request made{.method = std::string{head.method},
                                 .target = head.target.text_,
                                 .is_absolute = head.target.is_absolute_,
                                 .body = std::move(body.bytes),
                                 .has_result = head.has_result,
                                 .mistake = head.target.mistake_};
  if (!body.content_type.empty())
    made.headers.emplace("content-type", std::move(body.content_type));
  return made;
}

void request_builder::set_key(messaging::stored_request& request, std::string_view key) {
  request.key = http::to_percent(key);
  if (key.empty())
    request.mistake = "its key is empty";
}

void request_builder::add_header(messaging::stored_request& request, std::string name,
                                 std::string value) {
  request.headers.insert_or_assign(to_lower_case(std::move(name)), std::move(value));
}

size_t call::add_request(const classes::request_head& head, const std::string& request_name,
                         raw_body body) {
  if (actor_ == nullptr)
    throw std::logic_error{"only an actor class can make outside calls"};
  const auto made = request_builder::make(head, std::move(body));
  out_.messages().push_back({std::string{messaging::outside_kind},
                             std::string{head.destination},
                             {request_name, messaging::encode(made)}});
  return out_.messages().size() - 1;
}

void call::set_request_key(size_t position, std::string_view key) {
  change_request(out_.messages().at(position),
                 [&](auto& stored) { request_builder::set_key(stored, key); });
}

void call::add_request_header(size_t position, std::string header, std::string value) {
  change_request(out_.messages().at(position), [&](auto& stored) {
    request_builder::add_header(stored, std::move(header), std::move(value));
  });
}

} // namespace caucus
