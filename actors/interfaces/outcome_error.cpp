#include "caucus/outcome_error.hpp"

#include "actors/interfaces/reply_address.hpp"
#include "actors/workers/thrown.hpp"
#include "caucus/detail/spelling/error_category.hpp"

namespace caucus {

namespace {

bool is_ours(const caf::error& x) { return x && x.category() == error_category; }

} // namespace

bool is_not_executed(const caf::error& x) {
  return is_ours(x) && is_not_executed(static_cast<errc>(x.code()));
}

bool is_unknown(const caf::error& x) {
  return is_ours(x) && !is_not_executed(static_cast<errc>(x.code()));
}

caf::error make_response_error(errc code, const std::string& reason) {
  return make_error(static_cast<uint8_t>(code), static_cast<uint64_t>(error_category),
                    caf::make_message(reason));
}

caf::message to_response(const handler_row& asked, const outcome& told) {
  const auto failed = [](errc code, const std::string& reason) {
    return caf::make_message(make_response_error(code, reason));
  };
  if (told.kind != outcome_kind::committed) {
    const auto* const how =
      told.reason == errc::not_member ? " (a handle of caucus::connect does), or add this one" : "";
    return failed(told.reason,
                  told.detail.empty() ? std::string{explain(told.reason)} : told.detail + how);
  }
  std::string why;
  try { // The application's `inspect`.
    caf::message response;
    const auto wrong = asked.read_result(told.reply.view(), response);
    if (!wrong)
      return response;
    why = to_string(wrong);
  } catch (...) {
    why = describe_thrown();
  }
  return failed(errc::reply_lost, "the result of " + asked.name + " doesn't decode: " + why);
}

} // namespace caucus
