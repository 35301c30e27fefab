#include "actors/clients/client_responder.hpp"

#include "actors/interfaces/error_words.hpp"
#include "caucus/outcome_error.hpp"

namespace caucus {

namespace {

/// Limits the pending requests of a connection. A client with a full window in each of its sessions
/// has a few hundred.
constexpr size_t pending_max = 4096;

client_refusal to_refusal(const caf::error& failure) {
  if (is_not_executed(failure) || is_unknown(failure))
    return {static_cast<errc>(failure.code()), words_of(failure)};
  return {errc::leadership_lost, failure == caf::sec::request_receiver_down
                                   ? "the actor has ended on this node"
                                   : words_of(failure)};
}

} // namespace

bool client_responder::try_reserve() {
  if (++pending_ <= pending_max)
    return true;
  --pending_;
  return false;
}

void client_responder::refuse(uint64_t number, const client_refusal& refused) {
  if (number != 0)
    link_->send(encode(number, refused));
}

void client_responder::send_page(uint64_t number, const page_response& page) {
  constexpr uint64_t head_bytes_max = 32;
  if (page.body.size() + head_bytes_max > body_bytes_max_)
    return refuse_page(number, {errc::reply_lost, "the page has " + std::to_string(page.body.size())
                                                    + " bytes and doesn't fit into the node's "
                                                      "frame-bytes-max "
                                                    + std::to_string(body_bytes_max_)});
  if (!link_->send(encode(number, page)))
    return refuse_page(number, {errc::reply_lost, "too many long answers wait for this program"});
  --pending_;
}

void client_responder::refuse_page(uint64_t number, const client_refusal& refused) {
  --pending_;
  refuse(number, refused);
}

void client_responder::handle(caf::mailbox_element_ptr element, spelling::run_queue*) {
  if (!element->mid.is_response())
    return;
  --pending_;
  send(element->mid.request_id().integer_value(), element->content());
}

void client_responder::send(uint64_t number, const spelling::content& content) {
  if (content.match_elements<std::vector<outcome>>()) {
    if (!link_->send(encode(number, content.get_as<std::vector<outcome>>(0), body_bytes_max_)))
      refuse(number, {errc::leadership_lost, "too many long answers wait for this program"});
  } else if (content.match_elements<outcome>()) {
    link_->send(encode(number, content.get_as<outcome>(0)));
  } else if (content.match_elements<group_members>()) {
    link_->send(encode(number, content.get_as<group_members>(0)));
  } else if (content.match_elements<handler_kinds>()) {
    served_group served{content.get_as<handler_kinds>(0), body_bytes_max_};
    served.handlers.founding = founding_ ? founding_() : 0;
    link_->send(encode(number, served));
  } else if (content.match_elements<caf::error>()) {
    refuse(number, to_refusal(content.get_as<caf::error>(0)));
  } else {
    refuse(number, {errc::leadership_lost, "the actor gave no answer"});
  }
}

} // namespace caucus
