#include "actors/replicated/handles/command_check.hpp"

#include "actors/message_state/formats.hpp"
#include "actors/message_state/idempotency_keys.hpp"
#include "actors/replicated/machine/own_commands.hpp"
#include "actors/replicated/machine/request_parts.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus {

namespace {

bool can_read_request(const handler_table& table, std::string_view request) {
  const auto message = split_message(request);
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
