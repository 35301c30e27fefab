#include "actors/replicated/handles/command_check.hpp"

#include "actors/data/formats.hpp"
#include "actors/message_state/formats.hpp"
#include "actors/message_state/idempotency_keys.hpp"
#include "actors/replicated/machine/own_commands.hpp"
#include "actors/replicated/machine/request_parts.hpp"
#include "actors/replicated/machine/visitor.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus {

namespace {

bool can_read_visitor(const handler_table& table, std::string_view bytes) {
  const auto visitor = messaging::try_decode<handlers::visitor>(bytes);
  if (!visitor || visitor->rule == 0)
    return visitor.has_value();
  const auto* rule = table.find(visitor->rule);
  return rule != nullptr && !rule->is_command && rule->can_read({});
}

bool can_read_request(const handler_table& table, std::string_view request) {
  const auto [sender, rest] = split_visitor(request);
  if (!sender.empty() && !can_read_visitor(table, sender))
    return false;
  const auto message = split_message(rest);
  const auto* row = message ? table.find(message->first) : nullptr;
  return row != nullptr && row->is_command && row->can_read(message->second);
}

bool can_read_delivery(const handler_table& table, std::string_view bytes) {
  const auto delivery = messaging::try_decode<messaging::delivery>(bytes);
  return delivery && std::ranges::all_of(delivery->messages, [&](const messaging::envelope& x) {
           const auto& content = x.message.content;
           const auto* row = table.find(handlers::hash_of(content.name));
           return x.is_unreadable || (row != nullptr && row->can_read(content.arguments));
         });
}

} // namespace

bool can_read(const handler_table& table, const shared_bytes& command) noexcept {
  auto bytes = command.view();
  try { // The application's `inspect`, on one of our threads.
    if (bytes == own_prefix)
      return true;
    if (is_own(command, own_command::deliver))
      return can_read_delivery(table, bytes.substr(own_prefix.size() + 1));
    if (is_own(command, own_command::refill_indexes))
      return table.is_sharded;
    if (is_own(command, own_command::configure_feed))
      return table.is_sharded
             && messaging::try_decode<data::feed_settings>(bytes.substr(own_prefix.size() + 1));
    if (is_own(command, own_command::import_actors))
      return table.is_sharded
             && messaging::try_decode<data::import_batch>(bytes.substr(own_prefix.size() + 1));
    if (const auto keyed = split_keyed(bytes)) {
      if (keyed->key.size() > messaging::idempotency_key_bytes_max)
        return false;
      bytes = keyed->request;
    }
    if (!table.is_sharded)
      return can_read_request(table, bytes);
    const auto named = split_named(bytes);
    return named && check_actor_name(named->first) && can_read_request(table, named->second);
  } catch (...) {
    return false;
  }
}

} // namespace caucus
