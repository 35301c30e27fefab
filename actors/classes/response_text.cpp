#include "actors/json/text_sink.hpp"
#include "caucus/detail/classes/calls.hpp"

#include <ostream>

namespace caucus::classes {

namespace {

std::string describe_failure(const raw_response& response) {
  const auto& failure = response.failure;
  if (response.outcome == call_outcome::refused)
    return "refused" + (failure.code.empty() ? "" : " with " + failure.code) + ": "
           + failure.message;
  return (response.outcome == call_outcome::unknown ? "unknown: " : "not executed: ")
         + failure.message;
}

} // namespace

std::ostream& print(std::ostream& out, const raw_response& response, const value_thunks* type) {
  if (response.outcome != call_outcome::value)
    return out << describe_failure(response);
  if (type == nullptr)
    return out << "done";
  reader from{response.bytes};
  json_codec::text_sink json;
  json_writer to{json};
  type->to_json(&from, to, nullptr);
  return out << json.take();
}

void throw_failure(const raw_response& response) {
  throw std::runtime_error{describe_failure(response)};
}

} // namespace caucus::classes
