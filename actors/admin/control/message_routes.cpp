// The routes of `control_api` for dead letters, and for holding messages during a backup.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/control/dead_letter_retry.hpp"
#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/modules/dead_letters/dead_letter_json.hpp"
#include "actors/modules/mail/commands.hpp"
#include "base/hex.hpp"
#include "transport/http/percent.hpp"

#include <caf/send.hpp>
#include <nlohmann/json.hpp>

namespace caucus {

namespace {

enum class message_verb : uint8_t { list, retry, discard, hold, renew, release };

constexpr auto message_verbs = std::to_array<std::pair<std::string_view, message_verb>>(
  {{"dead-letters", message_verb::list},
   {"retry-dead-letters", message_verb::retry},
   {"discard-dead-letters", message_verb::discard},
   {"hold-messages", message_verb::hold},
   {"renew-hold", message_verb::renew},
   {"release-messages", message_verb::release}});

constexpr size_t message_body_bytes_max = 1024;

http::response describe_dead_letters(std::string_view reply) {
  auto letters = nlohmann::json::array();
  for (const auto& letter : messaging::decode<std::vector<messaging::dead_letter>>(reply))
    letters.push_back(describe_dead_letter(letter));
  return json_response(to_json_body(nlohmann::json{{"dead_letters", std::move(letters)}}));
}

/// Reads two required unsigned fields from a JSON body.
result<std::pair<uint64_t, uint64_t>> read_two_numbers(std::string_view body, const char* first,
                                                       const char* second) {
  const auto fields = parse_body(body, message_body_bytes_max);
  for (const auto* name : {first, second})
    if (!fields.is_object() || !fields.contains(name) || !fields[name].is_number_unsigned())
      return error{errc::invalid_argument, std::string{"the body is a JSON object with the whole "
                                                       "numbers \""}
                                             + first + "\" and \"" + second + "\""};
  return std::pair{fields[first].get<uint64_t>(), fields[second].get<uint64_t>()};
}

result<control_call> make_call(const http::exchange_ptr& exchange, message_verb verb) {
  using enum message_verb;
  if (verb == list) {
    const auto first = parse_number_or_zero(admin_request{exchange}.parameter("first"));
    return control_call{exchange,
                        {},
                        query{.payload = encode_own(commands::list_dead_letters, first)},
                        describe_dead_letters};
  }
  if (verb == retry || verb == discard) {
    const auto range = read_two_numbers(exchange->asked().body, "first", "last");
    if (!range)
      return range.reason();
    const messaging::dead_letter_order selection{verb == retry, range->first, range->second};
    if (verb == retry && field_of_body(*exchange, "is_confirmed") != true)
      return retry_dead_letters_not_in_doubt(exchange, selection);
    if (verb == retry && selection.first != selection.last)
      return error{errc::invalid_argument, "a confirmation is for one dead letter"};
    return control_call{exchange,
                        {},
                        command{.payload = encode_own(commands::dead_letters, selection)},
                        [](auto reply) {
                          return json_response(R"({"count":)"
                                               + std::to_string(messaging::decode<uint64_t>(reply))
                                               + "}\n");
                        }};
  }
  const auto numbers = read_two_numbers(exchange->asked().body, "id", "milliseconds");
  if (!numbers)
    return numbers.reason();
  const auto action = verb == hold    ? messaging::hold_action::begin
                      : verb == renew ? messaging::hold_action::renew
                                      : messaging::hold_action::end;
  const messaging::hold change{action, numbers->first, numbers->second};
  return control_call{
    exchange, {}, command{.payload = encode_own(commands::hold, change)}, [](auto reply) {
      return json_response(std::string{R"({"is_held":)"}
                           + (messaging::decode<bool>(reply) ? "true" : "false") + "}\n");
    }};
}

} // namespace

bool control_api::serve_messages(const http::exchange_ptr& exchange) const {
  const auto matched = match_verb(exchange->asked().path, "/v1/groups/", message_verbs);
  if (!matched)
    return false;
  const auto verb = matched->second;
  if (reject_if_invalid(exchange, verb == message_verb::list ? "GET" : "POST"))
    return true;
  const auto name = http::from_percent(matched->first).value_or("");
  const auto group = name != directory_name
                       ? setup_.find_group(name)
                       : error{errc::no_such_group, "the catalog exchanges no messages"};
  auto call = make_call(exchange, verb);
  if (!call) {
    exchange->answer(error_response(400, call.reason()));
  } else if (!group) {
    exchange->answer(no_replica_response(group.reason()));
  } else if (!setup_.is_replicated_actor(name)) {
    // A custom state machine must not see these commands, and has no messages to hold.
    exchange->answer(json_response(R"({"is_held":true,"count":0,"dead_letters":[]})"
                                   "\n"));
  } else {
    call->group = *group;
    caf::anon_send(setup_.actor, *std::move(call));
  }
  return true;
}

} // namespace caucus
