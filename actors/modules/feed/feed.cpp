#include "actors/modules/feed/feed.hpp"

#include "actors/data/for_reader.hpp"

namespace caucus::modules {

void feed::declare(command_table& table) {
  table.add_key_spaces({key_spaces::change, key_spaces::feed_limit});
  table.add_command<data::feed_settings>(commands::configure_feed, [this](const auto& wanted) {
    changes.configure(context_.now, wanted);
    context_.announce(changes.next_trim_ns());
    return reply<data::feed_settings>{changes.settings()};
  });
  table.add_command<uint64_t>(commands::limit_feed, [this](uint64_t bytes) {
    return reply<uint64_t>{changes.limit_bytes(bytes)};
  });
  table.add_query<data::feed_query>(commands::read_feed, [this](const auto& x) { return read(x); });
}

void feed::commit(change_set& change) {
  // Also if the bytes are the same, because during an upgrade replicas can disagree on that.
  if (!changes.settings().is_on || (!change.before && !change.after))
    return;
  changes.add(context_.now, change.call.actor, change.after);
  if (changes.size() == 1)
    context_.announce(changes.next_trim_ns());
}

reply<data::shard_feed_page> feed::read(const data::feed_query& query) const {
  auto found = changes.read(query);
  if (found.refused() != nullptr || query.known.empty())
    return found;
  auto page = found.value();
  for (auto& change : page.changes)
    if (auto& state = change.state)
      state = data::for_reader(context_.program.state.convert, *state, query.known);
  return page;
}

} // namespace caucus::modules
