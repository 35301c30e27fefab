#include "actors/modules/indexes/indexes.hpp"

#include "actors/call/visitor.hpp"
#include "actors/data/actor_records.hpp"
#include "actors/data/for_reader.hpp"
#include "actors/modules/common/handler_run.hpp"

namespace caucus::modules {

namespace {

/// Of the states that are read at once, to fill an index or to verify it.
constexpr size_t scanned_bytes_max = size_t{1} << 20;

} // namespace

void indexes::declare(command_table& own) {
  own.add_key_spaces({key_spaces::index_entry});
  own.add_command(commands::refill_indexes, [this]() -> reply<uint64_t> {
    table.switch_to({}, false);
    on_version_change();
    return table.all().size();
  });
  own.add_query<data::index_query>(commands::search, [this](const auto& x) { return search(x); });
  own.add_query<data::match_query>(commands::read_match,
                                   [this](const auto& x) { return read_match(x); });
}

data::index_table::entry_list indexes::entries_of(std::string_view actor,
                                                  std::optional<std::string_view> stored) const {
  if (!stored)
    return {};
  // Not the handler's object, which also has members that aren't stored.
  return table.entries_of(actor, states_.load(stored).get());
}

void indexes::prepare(change_set& change) {
  old_entries_.reset();
  if (!table.all().empty() && !change.keeps_index_keys && change.has_new_state)
    old_entries_ = entries_of(change.call.actor, change.before);
}

void indexes::commit(change_set& change) {
  if (old_entries_)
    table.update(change.call.actor, *old_entries_, entries_of(change.call.actor, change.after));
}

void indexes::on_version_change() {
  if (context_.terms && !context_.is_copying)
    table.switch_to(context_.terms->record.program.handlers, states_.head.actors != 0);
  if (table.find_unfilled() != 0)
    context_.announce(0);
}

void indexes::on_restore() {
  constexpr size_t verified_actors_max = 1000;
  if (context_.terms)
    table.mark_missing(context_.terms->record.program.handlers);
  size_t count = 0;
  size_t bytes = 0;
  if (!table.all().empty())
    data::scan_actors(context_.records, {}, [&](auto name, auto state) {
      table.verify(entries_of(name, state));
      bytes += state.size();
      return ++count < verified_actors_max && bytes < scanned_bytes_max;
    });
}

std::string indexes::plan_filling(uint32_t id) const {
  constexpr size_t actors_in_step_max = 64;
  std::string last_actor;
  size_t count = 0;
  size_t bytes = 0;
  const auto include = [&](std::string_view name, std::string_view state) {
    last_actor = name;
    bytes += state.size();
    return ++count < actors_in_step_max && bytes < scanned_bytes_max;
  };
  const auto last = table.last_filled(id);
  return !last || data::scan_actors(context_.records, *last + '\0', include) ? "" : last_actor;
}

void indexes::fill(uint32_t id, const std::string& last_actor) {
  const auto last = table.last_filled(id);
  if (!last)
    return;
  table.extend(id, last_actor);
  std::vector<std::pair<std::string, data::index_table::entry_list>> found;
  data::scan_actors(context_.records, *last + '\0', [&](auto name, auto state) {
    const bool is_included = last_actor.empty() || name <= last_actor;
    if (is_included)
      found.emplace_back(name, table.entries_of(name, states_.load(state).get(), id));
    return is_included;
  });
  for (const auto& [actor, entries] : found)
    table.update(actor, {}, entries);
}

reply<std::vector<data::index_entry>> indexes::search(const data::index_query& query) const {
  if (!context_.terms)
    return refusal{data::kind_starting_code,
                   "the kind hasn't recorded its first version yet (see caucus kinds)", 503};
  return table.search(query);
}

apply_result indexes::read_match(const data::match_query& query) const {
  using match = std::optional<std::string>;
  const auto is_there = table.contains(query.index, query.entry);
  if (const auto* refused = is_there.refused())
    return data::encode_reply<match>(*refused);
  if (!is_there.value())
    return data::encode_reply<match>({});
  const auto actor = query.entry.name();
  auto call = call_envelope::parse(query.request).value_or(call_envelope{});
  call.actor = actor;
  const auto* row = context_.program.find(call.message);
  try {
    auto answer = calls_.evaluate(call);
    if (!answer)
      return answer;
    const auto bytes = answer->view();
    if (bytes.front() != 0)
      return data::encode_reply<match>(bytes == denied_reply ? match{} : match{bytes});
    return data::encode_reply<match>(
      match{'\0' + data::for_reader(row->versioned_result.convert, bytes.substr(1), query.known)});
  } catch (...) {
    if (row == nullptr)
      throw;
    return data::encode_reply<match>(match{result_of_thrown(*row)});
  }
}

} // namespace caucus::modules
