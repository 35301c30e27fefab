#include "actors/messaging/message_rules.hpp"

#include "actors/messaging/request_rules.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/named_actors.hpp"

namespace caucus::messaging {

std::string objection_to(const handlers::addressed_message& x) {
  constexpr size_t group_name_bytes_max = 255;
  if (is_outside_call(x)) {
    const auto objection =
      argument_bytes(x) > actor_message_bytes_max
        ? "it has more than " + std::to_string(actor_message_bytes_max) + " bytes"
        : objection_to_request(x);
    return objection.empty() ? "" : "a request can't be sent: " + objection;
  }
  if (argument_bytes(x) > actor_message_bytes_max)
    return "the message " + x.content.name + " has " + std::to_string(argument_bytes(x))
           + " bytes, and one between actors has at most "
           + std::to_string(actor_message_bytes_max);
  if (x.kind.empty())
    return x.name.empty() || x.name.size() > group_name_bytes_max || parse_shard_name(x.name)
               || x.name.starts_with("caucus/")
             ? "the receiver of " + x.content.name + " isn't the name of a replicated actor"
             : "";
  if (!is_valid_kind(x.kind))
    return "the receiver of " + x.content.name + ": " + std::string{kind_rule};
  const auto checked = check_actor_name(x.name);
  return checked ? "" : "the receiver of " + x.content.name + ": " + checked.reason().what;
}

} // namespace caucus::messaging
