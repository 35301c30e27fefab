#include "actors/replicated/handles/command_check.hpp"

#include "actors/call/envelope.hpp"
#include "actors/call/visitor.hpp"
#include "actors/modules/feed/commands.hpp"
#include "actors/modules/imports/commands.hpp"
#include "actors/modules/indexes/commands.hpp"
#include "actors/modules/keys/commands.hpp"
#include "actors/modules/mail/commands.hpp"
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

bool can_read_call(const handler_table& table, const call_envelope& call) {
  if ((call.key && call.key->text.size() > messaging::idempotency_key_bytes_max)
      || call.actor.has_value() != table.is_sharded
      || (call.actor && !check_actor_name(*call.actor))
      || (!call.visitor.empty() && !can_read_visitor(table, call.visitor)))
    return false;
  const auto* row = table.find(call.message);
  return row != nullptr && row->is_command && row->can_read(call.arguments);
}

bool can_read_delivery(const handler_table& table, std::string_view bytes) {
  const auto delivery = try_body_of<messaging::delivery>(bytes);
  return delivery && std::ranges::all_of(delivery->messages, [&](const messaging::envelope& x) {
           const auto& content = x.message.content;
           const auto* row = table.find(handlers::hash_of(content.name));
           return x.is_unreadable || (row != nullptr && row->can_read(content.arguments));
         });
}

} // namespace

bool can_read(const handler_table& table, const shared_bytes& command) noexcept {
  const auto bytes = command.view();
  try { // The application's `inspect`, on one of our threads.
    if (bytes == own_prefix)
      return true;
    if (is_own(command, commands::deliver))
      return can_read_delivery(table, bytes);
    if (is_own(command, commands::refill_indexes))
      return table.is_sharded;
    if (is_own(command, commands::configure_feed))
      return table.is_sharded && try_body_of<data::feed_settings>(bytes);
    if (is_own(command, commands::limit_feed))
      return table.is_sharded && try_body_of<uint64_t>(bytes);
    if (is_own(command, commands::import_actors))
      return table.is_sharded && try_body_of<data::import_batch>(bytes);
    const auto call = call_envelope::parse(bytes);
    return call && can_read_call(table, *call);
  } catch (...) {
    return false;
  }
}

} // namespace caucus
