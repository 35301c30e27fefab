#include "actors/classes/definition.hpp"
#include "actors/classes/request_builder.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/messaging/request_rules.hpp"
#include "base/ascii_case.hpp"
#include "caucus/kind.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

void plain_text::define(fields<plain_text, void>& type) {
  type.name("caucus::plain_text").field<&plain_text::text>("text");
}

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
  if (limits != nullptr && !limits->empty()) {
    std::string lowered;
    reader again{stored};
    writer within{lowered, nullptr, limits};
    if (!type.copy(&again, &within))
      has_lost_field |= loses_fields({&type}, lowered, stored);
  }
  return {"application/json", json.take()};
}

messaging::stored_request request_builder::make(const classes::request_head& head, raw_body body) {
  messaging::stored_request made{.method = std::string{head.method},
                                 .target = head.target.text_,
                                 .is_absolute = head.target.is_absolute_,
                                 .body = std::move(body.bytes),
                                 .has_result = head.result.has_body,
                                 .mistake = head.target.mistake_};
  if (!body.content_type.empty())
    made.headers.emplace("content-type", std::move(body.content_type));
  if (head.result.is_text || head.result.has_head)
    made.addition = {.is_text = head.result.is_text, .has_head = head.result.has_head};
  return made;
}

void request_builder::change(messaging::stored_request& request, classes::request_option which,
                             std::string_view text, std::string_view value) {
  const auto addition = [&]() -> auto& {
    return request.addition ? *request.addition : request.addition.emplace();
  };
  switch (which) {
    case classes::request_option::key:
      request.key = http::to_percent(text);
      if (text.empty())
        request.mistake = "its key is empty";
      return;
    case classes::request_option::header:
      request.headers.insert_or_assign(to_lower_case(std::string{text}), std::string{value});
      return;
    case classes::request_option::receiver:
      addition().receiver = text;
      if (!messaging::is_receiver_id(text))
        request.mistake = messaging::receiver_id_rule;
      return;
    case classes::request_option::answer_header:
      addition().answer_headers.insert(to_lower_case(std::string{text}));
      return;
  }
}

size_t call::add_request(const classes::request_head& head, const std::string& request_name,
                         raw_body body) {
  if (actor_ == nullptr)
    throw std::logic_error{"only an actor class can make outside calls"};
  const auto made = request_builder::make(head, std::move(body));
  return out_.add_message({std::string{messaging::outside_kind},
                           std::string{head.destination},
                           {request_name, messaging::encode(made)}});
}

void call::change_request(size_t position, classes::request_option which, std::string_view text,
                          std::string_view value) {
  out_.count(0, text.size() + value.size());
  auto& message = out_.messages().at(position);
  auto request = messaging::request_in(message);
  request_builder::change(request, which, text, value);
  message.content.arguments = messaging::encode(request);
}

} // namespace caucus
