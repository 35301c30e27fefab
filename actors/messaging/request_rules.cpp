#include "actors/messaging/request_rules.hpp"

#include "base/ascii_case.hpp"
#include "base/one_line.hpp"
#include "base/utf8.hpp"

namespace caucus::messaging {

namespace {

constexpr size_t short_name_bytes_max = 64;
constexpr size_t target_bytes_max = 8000;
constexpr size_t request_key_bytes_max = 255;
constexpr size_t header_value_bytes_max = 8000;
constexpr size_t request_headers_max = 32;

constexpr auto request_methods =
  std::to_array<std::string_view>({"GET", "POST", "PUT", "PATCH", "DELETE"});
constexpr auto reserved_headers = std::to_array<std::string_view>(
  {"accept-encoding", "connection", "content-length", "expect", "host", "idempotency-key", "te",
   "transfer-encoding", "upgrade", "webhook-id", "webhook-signature", "webhook-timestamp"});

bool is_short_name(std::string_view name) {
  return !name.empty() && name.size() <= short_name_bytes_max
         && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == name.npos;
}

std::string objection_to_target(const stored_request& x) {
  if (x.target.size() > target_bytes_max)
    return "its URL has more than " + std::to_string(target_bytes_max) + " bytes";
  if (!is_url_text(x.target))
    return "its URL has a character that must be percent-encoded";
  if (x.is_absolute)
    return has_http_scheme(x.target) ? "" : "its URL doesn't begin with http:// or https://";
  return x.target.empty() || x.target.starts_with('/') || x.target.starts_with('?')
           ? ""
           : "its path doesn't begin with a slash";
}

} // namespace

bool is_destination_name(std::string_view name) { return is_short_name(name); }

bool is_receiver_id(std::string_view id) { return !id.empty() && id.size() <= 1024 && is_utf8(id); }

bool is_url_text(std::string_view text) {
  return std::ranges::all_of(
    text, [](unsigned char x) { return x > ' ' && x < 0x7f && x != '#' && x != '\\'; });
}

bool has_http_scheme(std::string_view text) {
  return equal_without_case(text.substr(0, 7), "http://")
         || equal_without_case(text.substr(0, 8), "https://");
}

std::string objection_to_header(std::string_view name, std::string_view value) {
  if (!is_short_name(name))
    return "a header's name has 1 to 64 letters, digits, '_' and '-'";
  if (std::ranges::count(reserved_headers, name) != 0)
    return "only the node may set the header " + std::string{name};
  if (value.size() > header_value_bytes_max || std::ranges::any_of(value, is_control_character))
    return "the header " + std::string{name} + " has a control character, or more than "
           + std::to_string(header_value_bytes_max) + " bytes";
  return {};
}

std::string objection_to_request(const handlers::addressed_message& call) {
  const auto request = request_in(call);
  if (!request.mistake.empty())
    return request.mistake;
  if (!is_destination_name(call.name))
    return std::string{destination_name_rule};
  if (std::ranges::count(request_methods, request.method) == 0)
    return "its method isn't GET, POST, PUT, PATCH or DELETE";
  if (request.key.size() > request_key_bytes_max)
    return "its percent-encoded key has more than " + std::to_string(request_key_bytes_max)
           + " bytes";
  if (request.headers.size() > request_headers_max)
    return "it has more than " + std::to_string(request_headers_max) + " headers";
  for (const auto& [name, value] : request.headers)
    if (auto objection = objection_to_header(name, value); !objection.empty())
      return objection;
  if (request.addition
      && (request.addition->answer_headers.size() > request_headers_max
          || !std::ranges::all_of(request.addition->answer_headers, is_short_name)))
    return "it can name " + std::to_string(request_headers_max)
           + " headers of its answer, each with 1 to 64 letters, digits, '_' and '-'";
  return objection_to_target(request);
}

} // namespace caucus::messaging
