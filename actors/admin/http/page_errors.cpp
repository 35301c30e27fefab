#include "actors/admin/http/page_errors.hpp"

#include "actors/admin/http/json_body.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

unsigned status_of(errc code) {
  switch (code) {
    case errc::invalid_argument:
    case errc::invalid_change:
    case errc::invalid_option:
    case errc::invalid_target:
    case errc::malformed: return 400;
    case errc::no_such_group:
    case errc::not_found: return 404;
    case errc::already_exists:
    case errc::change_in_flight:
    case errc::change_too_early:
    case errc::change_without_majority:
    case errc::configuration_mismatch: return 409;
    case errc::history_differs:
    case errc::invariant_violated:
    case errc::io_failed:
    case errc::machine_failed:
    case errc::wal_corrupt:
    case errc::wal_io_failed: return 500;
    case errc::timeout: return 504;
    default: return 503; // A retry, later or on another node, may succeed.
  }
}

} // namespace

http::response to_response(const error& failure) {
  const nlohmann::json body{{"error", to_string(failure.code)}, {"message", failure.what}};
  return {.status = status_of(failure.code), .body = to_json_body(body)};
}

error to_error(uint64_t status, std::string_view body) {
  const auto parsed = nlohmann::json::parse(body, nullptr, false);
  if (!parsed.is_object() || !parsed.contains("error") || !parsed["error"].is_string()
      || !parsed.contains("message") || !parsed["message"].is_string())
    return {errc::unreachable, "the node answered with status " + std::to_string(status)};
  const auto& name = parsed["error"].get_ref<const std::string&>();
  return {
    parse_errc(name).value_or(name == "bad_request" ? errc::invalid_argument : errc::unreachable),
    parsed["message"].get<std::string>()};
}

} // namespace caucus
