// Another part of steering: dead letters, and the holds of backups.

#include "actors/admin/control/cluster_requests.hpp"
#include "actors/admin/control/steering.hpp"
#include "actors/admin/http/page_visit.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/replicated/own_commands.hpp"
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
constexpr size_t shown_argument_bytes = 256;

std::string as_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string hex;
  for (const auto x : bytes)
    hex.append({digits[static_cast<uint8_t>(x) >> 4], digits[static_cast<uint8_t>(x) & 15]});
  return hex;
}

std::string actor_path(const std::string& kind, const std::string& name) {
  return kind.empty() ? name : kind + "/" + name;
}

std::string describe_dead_letters(std::string_view reply) {
  auto all = nlohmann::json::array();
  for (const auto& x : messaging::decode<std::vector<messaging::dead_letter>>(reply)) {
    const auto& message = x.content.message;
    const std::string_view arguments{message.content.arguments};
    all.push_back({{"id", x.id},
                   {"from", actor_path(x.content.sender_kind, x.content.sender_name)},
                   {"to", actor_path(message.kind, message.name)},
                   {"message", message.content.name},
                   {"arguments_hex", as_hex(arguments.substr(0, shown_argument_bytes))},
                   {"argument_bytes", arguments.size()},
                   {"reason", x.reason},
                   {"is_in_doubt", x.is_in_doubt},
                   {"since_ms", x.since_ns / 1'000'000}});
  }
  return nlohmann::json{{"dead_letters", std::move(all)}}.dump(
           -1, ' ', false, nlohmann::json::error_handler_t::replace)
         + "\n";
}

/// The two whole numbers that each of these requests has.
result<std::pair<uint64_t, uint64_t>> read_two_numbers(std::string_view body, const char* first,
                                                       const char* second) {
  const auto fields = body.size() <= message_body_bytes_max
                        ? nlohmann::json::parse(body, nullptr, false)
                        : nlohmann::json{};
  for (const auto* name : {first, second})
    if (!fields.is_object() || !fields.contains(name) || !fields[name].is_number_unsigned())
      return error{errc::invalid_argument, std::string{"the body is a JSON object with the whole "
                                                       "numbers \""}
                                             + first + "\" and \"" + second + "\""};
  return std::pair{fields[first].get<uint64_t>(), fields[second].get<uint64_t>()};
}

result<steering_call> call_for(const http::exchange_ptr& x, message_verb verb) {
  using enum message_verb;
  if (verb == list) {
    const auto first = whole_number(page_visit{x}.parameter("first"));
    return steering_call{x,
                         {},
                         query{.payload = encode_own(own_command::list_dead_letters, first)},
                         describe_dead_letters};
  }
  if (verb == retry || verb == discard) {
    const auto range = read_two_numbers(x->asked().body, "first", "last");
    if (!range)
      return range.reason();
    const messaging::dead_letter_order order{verb == retry, range->first, range->second};
    return steering_call{
      x, {}, command{.payload = encode_own(own_command::dead_letters, order)}, [](auto reply) {
        return R"({"count":)" + std::to_string(messaging::decode<uint64_t>(reply)) + "}\n";
      }};
  }
  const auto numbers = read_two_numbers(x->asked().body, "id", "milliseconds");
  if (!numbers)
    return numbers.reason();
  const auto action = verb == hold    ? messaging::hold_action::begin
                      : verb == renew ? messaging::hold_action::renew
                                      : messaging::hold_action::end;
  const messaging::hold change{action, numbers->first, numbers->second};
  return steering_call{
    x, {}, command{.payload = encode_own(own_command::hold, change)}, [](auto reply) {
      return std::string{R"({"is_held":)"} + (messaging::decode<bool>(reply) ? "true" : "false")
             + "}\n";
    }};
}

/// A node that has lost its disk may not know the level, but its replicas can show it.
bool may_use_messages(const node_context& node) {
  const auto gauges = node.actors->all();
  return node.gate->level() >= feature_level::named_actors
         || std::ranges::any_of(gauges, [](const auto& x) { return x->has_level.load(); });
}

} // namespace

bool steering::serve_messages(const http::exchange_ptr& x) const {
  const auto matched = match_verb(x->asked().path, "/v1/groups/", message_verbs);
  if (!matched)
    return false;
  const auto verb = matched->second;
  if (is_refused(x, verb == message_verb::list ? "GET" : "POST"))
    return true;
  const auto name = http::from_percent(matched->first).value_or("");
  const auto group = name != directory_name
                       ? how_.find(name)
                       : error{errc::no_such_group, "the catalog exchanges no messages"};
  auto call = call_for(x, verb);
  if (!call) {
    x->answer(refused_request(400, call.reason()));
  } else if (!group) {
    x->answer(
      refused_request(group.reason().code == errc::no_such_group ? 404 : 503, group.reason()));
  } else if (!how_.is_replicated_actor(name)) { // Its own machine mustn't see these commands.
    x->answer(json_answer(R"({"is_held":true,"count":0,"dead_letters":[]})"
                          "\n"));
  } else if (verb != message_verb::list && !may_use_messages(*how_.node)) {
    x->answer(refused_request(409, {errc::version_mismatch,
                                    "messages between actors need feature level 7, which is in "
                                    "force once all nodes run this release and are connected"}));
  } else {
    call->group = *group;
    caf::anon_send(how_.desk, *std::move(call));
  }
  return true;
}

} // namespace caucus
