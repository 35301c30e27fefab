#include "actors/admin/http/json_responses.hpp"

#include "actors/admin/http/page_errors.hpp"
#include "actors/interfaces/error_words.hpp"

#include <caf/sec.hpp>

namespace caucus {

namespace {

unsigned status_for(const outcome& ended) {
  if (ended.kind == outcome_kind::unknown)
    return 504;
  switch (ended.reason) {
    case errc::no_such_group: return 404;
    case errc::no_leader:
    case errc::read_unconfirmed:
    case errc::stopping: return 503;
    default: return 409;
  }
}

} // namespace

http::response json_response(std::string object) {
  return {.body = std::move(object),
          .headers = {{"X-Content-Type-Options", "nosniff"}, {"Cache-Control", "no-store"}}};
}

http::response error_response(unsigned status, const error& failure) {
  auto response = json_response(to_response(failure).body);
  response.status = status;
  return response;
}

http::response no_replica_response(const error& failure) {
  return error_response(failure.code == errc::no_such_group ? 404 : 503, failure);
}

http::response error_response(const outcome& ended) {
  return error_response(
    status_for(ended),
    {ended.reason, ended.detail.empty() ? std::string{explain(ended.reason)} : ended.detail});
}

http::response error_response(const caf::error& failure) {
  if (failure == caf::sec::request_timeout)
    return error_response(504, {errc::timeout, std::string{explain(errc::timeout)}});
  return error_response(503, {errc::stopping, "the group doesn't answer: " + words_of(failure)});
}

} // namespace caucus
