#include "actors/replicated/machine/shard_snapshot.hpp"

#include "actors/modules/collections/collections.hpp"
#include "actors/modules/feed/feed.hpp"
#include "actors/modules/imports/imports.hpp"
#include "actors/modules/indexes/indexes.hpp"
#include "actors/records/saved_source.hpp"
#include "actors/replicated/machine/snapshot_sections.hpp"

namespace caucus {

namespace {

constexpr uint32_t first_shard_version = 1;
/// Its head ends with the version of the program.
constexpr uint32_t versioned_shard_version = 2;
/// The layout and the trace follow that.
constexpr uint32_t traced_shard_version = 3;
/// The heads of collections, indexes, the feed and imports follow those.
constexpr uint32_t data_shard_version = 4;
/// The chain of outcomes and the salt follow those.
constexpr uint32_t outcome_shard_version = 5;

auto data_heads(const machine_parts& parts) {
  return std::tie(parts.collections->elements, parts.indexes->table, parts.feed->changes,
                  parts.imports->runs);
}

/// Empty if the shard has used none of them.
std::string save_data_heads(const machine_parts& parts) {
  const auto [elements, indexes, feed, imports] = data_heads(parts);
  const bool is_used = elements.was_used() || indexes.was_used() || feed.was_used()
                       || imports.next_expiry_ns() != messaging::never_ns;
  return is_used ? messaging::encode(elements, indexes, feed, imports) : "";
}

result<void> restore_data_heads(machine_parts& parts, std::string_view saved) {
  const auto [elements, indexes, feed, imports] = data_heads(parts);
  elements.reset();
  indexes.reset();
  feed.reset();
  imports.reset();
  archive_reader from{saved};
  if (!saved.empty() && (from(elements, indexes, feed, imports) || !from.at_end()))
    return error{errc::malformed, "its collections, indexes or feed don't decode"};
  return {};
}

std::string encode_shard_head(const machine_parts& parts) {
  using messaging::encode;
  const auto& context = parts.context;
  const auto& states = parts.named->head;
  const auto& effects = parts.effects->head;
  const auto data = save_data_heads(parts);
  const auto version = parts.chain.last != 0 ? outcome_shard_version
                       : !data.empty()       ? data_shard_version
                       : context.layout      ? traced_shard_version
                       : context.terms       ? versioned_shard_version
                                             : first_shard_version;
  auto head =
    encode(version, context.shard->number, context.shard->count, context.now.index.value(),
           context.now.term.value(), context.now.wall_ns, states.actors, states.written_format,
           states.format_history, effects.waiting, effects.owners);
  if (version >= versioned_shard_version)
    head += encode(context.terms ? context.terms->record : upgrades::version_record{});
  if (version >= traced_shard_version)
    head += encode(save_layout(parts));
  if (version >= data_shard_version)
    head += encode(data);
  if (version >= outcome_shard_version)
    head += encode(parts.chain.last, parts.chain.parts, context.salt);
  return encode_section(head);
}

} // namespace

uint64_t digest_of_shard(const machine_parts& parts) {
  const auto& feed = parts.feed->changes;
  const auto& effects = parts.effects->head;
  return (feed.was_used() ? records::digest_of("", messaging::encode(feed)) : 0)
         + digest_of_records(parts)
         + records::digest_of("", messaging::encode(effects.waiting, effects.owners));
}

std::unique_ptr<snapshot_view> take_shard_view(const machine_parts& parts) {
  return join_views(encode_shard_head(parts), take_records_view(parts));
}

void save_shard_heads(const machine_parts& parts, persistence::saved_state& into) {
  into.front += encode_shard_head(parts) + encode_section(save_messages_head(parts));
  into.large_actors = parts.named->large_actors;
}

result<void> restore_shard(machine_parts& parts, snapshot_source& from) {
  const auto head = read_section(from);
  if (!head)
    return head.reason();
  auto& context = parts.context;
  auto& states = parts.named->head;
  auto& effects = parts.effects->head;
  archive_reader reader{*head};
  uint32_t version = 0;
  shard_id shard;
  uint64_t index = 0;
  uint64_t term = 0;
  int64_t wall_ns = 0;
  upgrades::version_record record;
  std::string layout;
  std::string data;
  parts.chain = {};
  context.salt = 0;
  if (reader(version) || version == 0 || version > outcome_shard_version)
    return error{errc::version_mismatch, "it isn't a shard's, or a newer release has written it"};
  if (reader(shard.number, shard.count, index, term, wall_ns, states.actors, states.written_format,
             states.format_history, effects.waiting, effects.owners)
      || (version >= versioned_shard_version && reader(record))
      || (version >= traced_shard_version && reader(layout))
      || (version >= data_shard_version && reader(data))
      || (version >= outcome_shard_version
          && reader(parts.chain.last, parts.chain.parts, context.salt))
      || !reader.at_end())
    return error{errc::malformed, "its head doesn't decode"};
  if (shard != context.shard) // Its actors would seem to be gone.
    return error{errc::malformed, "it is one of the shard " + shard_name(context.kind, shard)};
  if (auto done = parts.versions->restore_version(record); !done)
    return done;
  if (auto done = restore_layout(parts, layout); !done)
    return done;
  if (auto done = parts.named->restore_records(
        [&](const auto& visit) { return restore_records(parts, from, visit); });
      !done)
    return done;
  if (const auto* saved = dynamic_cast<const records::saved_source*>(&from))
    parts.named->large_actors = saved->state.large_actors;
  context.now = {index_t{index}, term_t{term}, wall_ns};
  return restore_data_heads(parts, data);
}

void copy_shard_heads(const machine_parts& from, machine_parts& draft) {
  auto& context = draft.context;
  context.now = from.context.now;
  context.now.is_replay = false;
  context.terms = from.context.terms;
  context.layout = from.context.layout;
  context.salt = from.context.salt;
  draft.named->head = from.named->head;
  draft.effects->head = from.effects->head;
  if (!restore_messages_head(draft, save_messages_head(from))
      || !restore_data_heads(draft, save_data_heads(from)))
    throw std::logic_error{"a shard's heads don't decode"};
  draft.all.for_each(&modules::machine_module::on_version_change);
  draft.all.for_each(&modules::machine_module::on_restore);
}

uint64_t fingerprint_of_shard(const machine_parts& parts) {
  return digest_of_shard(parts) + records::digest_of("", save_data_heads(parts));
}

} // namespace caucus
