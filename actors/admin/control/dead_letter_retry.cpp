#include "actors/admin/control/dead_letter_retry.hpp"

#include "actors/admin/http/json_responses.hpp"
#include "actors/call/own_commands.hpp"

#include <deque>

namespace caucus {

namespace {

/// Reads pages and sends orders, one at a time.
class dead_letter_retry {
public:
  explicit dead_letter_retry(messaging::dead_letter_order range)
    : rest_{range}, is_for_one_{range.first == range.last} {}

  [[nodiscard]] query read_page() const {
    return {.payload = encode_own(commands::list_dead_letters, rest_.first)};
  }

  control_step take(std::string_view reply) {
    if (orders_.empty()) {
      const auto page = messaging::decode<std::vector<messaging::dead_letter>>(reply);
      if (is_for_one_ && !page.empty() && page.front().id == rest_.last && page.front().is_in_doubt)
        return error_response(
          409, {errc::rejected_by_machine,
                "this dead letter is in doubt, so a retry can execute it a second time; find out "
                "what has happened, and confirm with --yes, or \"is_confirmed\": true"});
      plan(page);
    } else {
      count_ += messaging::decode<uint64_t>(reply);
      orders_.pop_front();
    }
    if (!orders_.empty())
      return command{.payload = encode_own(commands::dead_letters, orders_.front())};
    if (count_ == 0 && has_more_)
      return read_page();
    return json_response(R"({"count":)" + std::to_string(count_) + R"(,"next":)"
                         + std::to_string(rest_.first) + "}\n");
  }

private:
  void plan(const std::vector<messaging::dead_letter>& page) {
    bool extends_order = false;
    for (const auto& letter : page) {
      if (letter.id > rest_.last)
        break;
      if (!letter.is_in_doubt && extends_order)
        orders_.back().last = letter.id;
      else if (!letter.is_in_doubt)
        orders_.push_back({true, letter.id, letter.id});
      extends_order = !letter.is_in_doubt;
      rest_.first = letter.id + 1;
    }
    has_more_ = !page.empty() && page.back().id < rest_.last;
  }

  messaging::dead_letter_order rest_;
  bool is_for_one_;
  std::deque<messaging::dead_letter_order> orders_; ///< The first is under way.
  uint64_t count_ = 0;
  bool has_more_ = false;
};

} // namespace

control_call retry_dead_letters_not_in_doubt(const http::exchange_ptr& exchange,
                                             messaging::dead_letter_order range) {
  const auto retry = std::make_shared<dead_letter_retry>(range);
  return {exchange, {}, retry->read_page(), [retry](auto reply) { return retry->take(reply); }};
}

} // namespace caucus
