#pragma once

#include "actors/replicated/machine/digest_votes.hpp"
#include "caucus/detail/handler_table.hpp"
#include "caucus/effects.hpp"

namespace caucus {

// Commands and questions of a replicated actor that are no message of its interface
// (docs/internals/typed-values.md).

/// They begin like this: no message has 0 for a name.
inline constexpr std::string_view own_prefix{"\0\0\0\0", 4};

/// The byte that follows, if it isn't a command or question about nothing.
enum class own_command : char {
  arrived = 1,
  due = 2,
  effects_after = 3,
  compare = 4,
  found = 5,
  named = 6,              ///< The name of an actor, and then a command or a query for it.
  deliver = 7,            ///< `messaging::delivery`
  settle = 8,             ///< `messaging::settlement`
  resolve = 9,            ///< `messaging::resolution`
  hold = 10,              ///< `messaging::hold`
  dead_letters = 11,      ///< `messaging::dead_letter_order`
  outgoing = 12,          ///< A query: `messaging::outgoing_query`
  list_dead_letters = 13, ///< A query: the first id
  list_names = 14,        ///< A query, in the form of a request of `name_list_actor`
  keyed = 15,             ///< An idempotency key, and then a command: `keyed_request`
  show_state = 16,        ///< A query: the name of an actor, or nothing. The answer is JSON.
  changes = 17,           ///< A query: an index. The answer is `changed_actors`.
  switch_version = 18,    ///< `upgrades::version_record`
  group_version = 19,     ///< A query. The answer is the serial of the record in force.
  program_types = 20,     ///< A query. The answer is the `type_versions` of the replica's program.
  convert_result = 21,    ///< A query: `result_conversion`
  record_layout = 22,     ///< `upgrades::version_record`, and an encoded `upgrades::program_layout`
  agenda = 23,            ///< A query: `agenda_query`. The answer is `agenda`.
  fire_timer = 24,        ///< `messaging::timer_id`
  expire_keys = 25,
  unpark = 26,        ///< The name of an actor
  abandon = 27,       ///< `abandoned_effects`
  control_actor = 28, ///< `actor_control`
  inspect_actor = 29, ///< A query: the name of an actor, or nothing. The answer is JSON.
  step_calls = 30,    ///< `messaging::call_step`
  read_answers = 31,  ///< A query: `messaging::raw_reports`
  visitor = 32,       ///< An encoded `handlers::visitor`, and then a message's id and arguments.
  // Only for shards.
  maintain = 33,       ///< `data::maintenance_step`
  configure_feed = 34, ///< `data::feed_settings`
  import_actors = 35,  ///< `data::import_batch`
  search = 36,         ///< A query: `data::index_query`
  read_match = 37,     ///< A query: `data::match_query`
  read_feed = 38,      ///< A query: `data::feed_query`
  export_actors = 39,  ///< A query: `data::export_query`
  refill_indexes = 40,
  decide = 41,       ///< `workflows::decision_list`
  note_attempt = 42, ///< The key of a queued workflow
};

/// Which actor an effect that watches means.
struct found_actor {
  uint64_t id = 0; ///< Of the effect.
  std::string who; ///< As CAF spells it.
};
template <class F>
auto inspect(F& f, found_actor& x) {
  return f(x.id, x.who);
}

template <class T>
shared_bytes encode_own(own_command kind, const T& value) {
  std::string bytes{own_prefix};
  bytes.push_back(static_cast<char>(kind));
  if (archive_writer{bytes}(value))
    throw std::runtime_error{"one of Caucus's own commands can't be written"};
  return shared_bytes::copy_of(bytes);
}

/// What stands before a request for this actor of a shard.
std::string named_prefix(std::string_view actor);
/// The actor's name and the request for it; nothing if the bytes don't begin with such a prefix.
std::optional<std::pair<std::string_view, std::string_view>> split_named(std::string_view bytes);

/// What stands directly before the id of a visitor's message.
std::string visitor_prefix(std::string_view encoded);
/// The encoded visitor and the message. The first is empty if the bytes don't begin with such a
/// prefix.
std::pair<std::string_view, std::string_view> split_visitor(std::string_view bytes);

/// A command of which a repetition executes nothing, and gets the first result.
struct keyed_request {
  std::string_view key;
  uint64_t timeout_ms = 0;  ///< How long the key is remembered, by the log's time.
  std::string_view request; ///< As it would be without a key.
};

/// What stands before the request.
std::string keyed_prefix(std::string_view key, uint64_t timeout_ms);
/// Nothing if the bytes don't begin with such a prefix.
std::optional<keyed_request> split_keyed(std::string_view bytes);

[[nodiscard]] bool is_own(const shared_bytes& command, own_command kind);

/// A command that changes nothing and that nobody waits for; as a question, one for the whole
/// state.
shared_bytes encode_nothing();
/// A command: these messages have arrived, so that nobody sends them again.
shared_bytes encode_arrived(const std::vector<uint64_t>& ids);
/// A command: the time of an effect has come, or its actor is gone. Executes its message, unless
/// that was done or taken back.
shared_bytes encode_due(uint64_t id);
/// A command: how one replica's state looked, for the others to compare.
shared_bytes encode_vote(const digest_vote& x);
/// A command: who watches means this actor, and no later one at its address.
shared_bytes encode_found(const found_actor& x);
/// A question: the effects after this one that aren't done, about 1 MiB of them.
shared_bytes encode_effects_after(uint64_t id);
std::vector<effect> read_effects(const shared_bytes& answer);

/// What stands behind the byte; throws `unreadable_command`.
template <class T>
T read_own(std::string_view bytes) {
  T value{};
  archive_reader from{bytes.substr(1)};
  if (from(value) || !from.at_end())
    throw unreadable_command{"one of Caucus's own commands doesn't decode"};
  return value;
}

/// The same for a whole command, with its prefix.
template <class T>
T body_of(const shared_bytes& command) {
  return read_own<T>(command.view().substr(own_prefix.size()));
}

} // namespace caucus
