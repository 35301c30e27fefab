#include "actors/admin/control/refused_request.hpp"

#include "actors/admin/http/page_errors.hpp"
#include "actors/messages/error_words.hpp"

#include <caf/sec.hpp>

namespace caucus {

namespace {

unsigned status_for(const outcome& told) {
  if (told.kind == outcome_kind::unknown)
    return 504;
  switch (told.reason) {
    case errc::no_such_group: return 404;
    case errc::no_leader:
    case errc::read_unconfirmed:
    case errc::stopping: return 503;
    default: return 409;
  }
}

} // namespace

http::response json_answer(std::string object) {
  return {.body = std::move(object),
          .headers = {{"X-Content-Type-Options", "nosniff"}, {"Cache-Control", "no-store"}}};
}

http::response refused_request(unsigned status, const error& why) {
  auto answer = json_answer(to_response(why).body);
  answer.status = status;
  return answer;
}

http::response refused_request(const outcome& told) {
  return refused_request(
    status_for(told),
    {told.reason, told.detail.empty() ? std::string{explain(told.reason)} : told.detail});
}

http::response refused_request(const caf::error& why) {
  if (why == caf::sec::request_timeout)
    return refused_request(504, {errc::timeout, std::string{explain(errc::timeout)}});
  return refused_request(503, {errc::stopping, "the group doesn't answer: " + words_of(why)});
}

} // namespace caucus
