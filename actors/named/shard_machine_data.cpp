// Another part of shard_machine: collections, indexes, the feed and imports (ADR 0068).

#include "actors/data/actor_records.hpp"
#include "actors/named/shard_machine.hpp"

namespace caucus {

namespace {

constexpr size_t actors_in_step_max = 64;
constexpr size_t step_bytes_max = size_t{1} << 20;
/// All shards of a kind together take a step so often.
constexpr int64_t step_interval_ns = 1'500'000;
constexpr size_t verified_actors_max = 1000;

/// The bytes in the versions that a reader knows, as far as this program can write those.
std::string for_reader(decltype(versioned_value::convert) convert, std::string_view bytes,
                       const type_versions& known) {
  conversion older{.limits = known};
  return !known.empty() && convert && !convert(bytes, older) && older.has_lowered()
           ? std::move(older.bytes)
           : std::string{bytes};
}

} // namespace

data::index_table::entry_list
shard_machine::index_entries(std::string_view actor, std::optional<std::string_view> stored) const {
  if (!stored || data_->indexes.all().empty())
    return {};
  // Not the handler's object, which also has members that aren't stored.
  return data_->indexes.entries_of(actor, load(stored).get());
}

data::element_changes
shard_machine::dropping_collections(const tables::record_table::value& stored) const {
  if (!stored || data_model::of(table_).collections.empty())
    return {};
  static_cast<void>(load(stored));
  return {.dropped = data_->reader.owned()};
}

void shard_machine::commit_data(std::string_view actor, const tables::record_table::value& before,
                                const tables::record_table::value& after,
                                data::element_changes elements) {
  if (!elements.dropped.empty())
    announce(data_->next_step_ns);
  if (before != after) { // A change of elements also changes their header.
    const bool may_change_keys = track_change(actor, before, after);
    const auto entries =
      may_change_keys ? index_entries(actor, before) : data::index_table::entry_list{};
    add_elements_to_trace(data_->elements.apply(std::move(elements)));
    if (may_change_keys)
      data_->indexes.update(actor, entries, index_entries(actor, after));
    data_->exporter.expire(last_.wall_ns);
    publish_indexes();
  }
  // Also if the bytes are the same, because during an upgrade replicas can disagree on that.
  if (auto& feed = data_->feed; feed.settings().is_on && (before || after)) {
    feed.add(last_, actor, after);
    if (feed.size() == 1)
      announce(feed.next_trim_ns());
  }
}

int64_t shard_machine::add_to_agenda(agenda& due, const agenda_query& asked) const {
  data::maintenance_step step{data_->indexes.find_unfilled()};
  const auto due_ns = std::max(
    data_->next_step_ns, step.filled_index != 0 || data_->elements.has_garbage()
                           ? 0
                           : std::min(data_->feed.next_trim_ns(), data_->imports.next_expiry_ns()));
  if (due_ns > asked.now_ns)
    return due_ns;
  size_t count = 0;
  size_t bytes = 0;
  const auto include = [&](std::string_view name, std::string_view state) {
    step.last_actor = name;
    bytes += state.size();
    return ++count < actors_in_step_max && bytes < step_bytes_max;
  };
  if (const auto last = data_->indexes.last_filled(step.filled_index);
      last && data::scan_actors(messages_->table(), *last + '\0', include))
    step.last_actor.clear();
  step.freed_records = data_->elements.plan_freeing();
  due.commands.emplace_back(encode_own(own_command::maintain, step).view());
  return due_ns;
}

void shard_machine::publish_indexes() {
  if (gauge_)
    gauge_->outdated_indexes.store(data_->indexes.count_outdated(), std::memory_order_relaxed);
}

void shard_machine::maintain(const data::maintenance_step& step) {
  data_->next_step_ns = last_.wall_ns + step_interval_ns * shard_.count;
  data_->feed.trim(last_);
  data_->imports.expire(last_.wall_ns);
  data_->elements.free_records(step.freed_records);
  const auto last = data_->indexes.last_filled(step.filled_index);
  if (!last)
    return;
  data_->indexes.extend(step);
  std::vector<std::pair<std::string, data::index_table::entry_list>> found;
  data::scan_actors(messages_->table(), *last + '\0', [&](auto name, auto state) {
    const bool is_included = step.last_actor.empty() || name <= step.last_actor;
    if (is_included)
      found.emplace_back(name,
                         data_->indexes.entries_of(name, load(state).get(), step.filled_index));
    return is_included;
  });
  for (const auto& [actor, entries] : found)
    data_->indexes.update(actor, {}, entries);
}

reply<data::import_counts> shard_machine::import_actors(data::import_batch batch) {
  if (!terms_ || !std::ranges::includes(terms_->record.program.types, batch.types))
    return refusal{"version_mismatch",
                   "the kind doesn't run the version of this node's program yet (see caucus kinds)",
                   503};
  for (const auto& item : batch.items)
    if (!has_name(item.actor))
      return refusal{"import_interrupted", "the kind has other shards now; repeat the import", 409};
  return data_->imports.take(last_, std::move(batch),
                             std::bind_front(&shard_machine::install, this));
}

void shard_machine::install(const std::string& actor, const data::staged_actor& staged) {
  auto after = staged.state;
  if (!staged.collections.empty()) {
    const auto state = load(after);
    const auto& model = data_model::of(table_);
    uint32_t position = 0;
    for (const auto& field : model.collections)
      if (model.is_stored(field, type_limits()))
        if (const auto found = staged.collections.find(position++);
            found != staged.collections.end())
          field.thunks->in(state.get()).header = {found->second.first, found->second.second};
    after.clear();
    if (table_.state.save(state.get(), after, nullptr, type_limits()))
      throw unreadable_command{"an imported state can't be written"};
  }
  const invocation call{.actor = actor};
  auto asked = effects_for(actor, call);
  const auto before = stored_state(actor);
  commit(call, data::key_of_actor(actor), before, std::move(after), asked,
         dropping_collections(before));
}

apply_result shard_machine::apply_data(std::string_view command) {
  shared_bytes answer;
  switch (static_cast<own_command>(command.front())) {
    case own_command::maintain: maintain(read_own<data::maintenance_step>(command)); break;
    case own_command::configure_feed:
      data_->feed.configure(last_, read_own<data::feed_settings>(command));
      answer = data::encode_reply<data::feed_settings>(data_->feed.settings());
      break;
    case own_command::refill_indexes:
      data_->indexes.switch_to({}, false);
      on_version_change();
      answer = data::encode_reply<uint64_t>(data_->indexes.all().size());
      break;
    case own_command::import_actors:
      answer = encode_reply(import_actors(read_own<data::import_batch>(command)));
      break;
    default: return actor_machine::apply_data(command);
  }
  announce(data_->next_step_ns);
  return answer;
}

apply_result shard_machine::read_match(const data::match_query& query) const {
  using match = std::optional<std::string>;
  const auto is_there = data_->indexes.contains(query.index, query.entry);
  if (const auto* refused = is_there.refused())
    return data::encode_reply<match>(*refused);
  if (!is_there.value())
    return data::encode_reply<match>({});
  const auto actor = query.entry.name();
  auto call = read_request(query.request);
  call.actor = actor;
  try {
    auto answer = evaluate_request(call);
    if (!answer)
      return answer;
    const auto bytes = answer->view();
    if (bytes.front() != 0)
      return data::encode_reply<match>(bytes == denied_reply ? match{} : match{bytes});
    return data::encode_reply<match>(
      match{'\0' + for_reader(call.row->versioned_result.convert, bytes.substr(1), query.known)});
  } catch (...) {
    if (call.row == nullptr)
      throw;
    return data::encode_reply<match>(match{result_of_thrown(*call.row)});
  }
}

reply<data::shard_feed_page> shard_machine::read_feed(const data::feed_query& query) const {
  auto read = data_->feed.read(query);
  if (read.refused() != nullptr || query.known.empty())
    return read;
  auto page = read.value();
  for (auto& change : page.changes)
    if (auto& state = change.state)
      state = for_reader(table_.state.convert, *state, query.known);
  return page;
}

apply_result shard_machine::answer_data(std::string_view query) const {
  switch (static_cast<own_command>(query.front())) {
    case own_command::search:
      if (!terms_)
        return data::encode_reply<std::vector<data::index_entry>>(
          refusal{data::kind_starting_code,
                  "the kind hasn't recorded its first version yet (see caucus kinds)", 503});
      return encode_reply(data_->indexes.search(read_own<data::index_query>(query)));
    case own_command::read_match: return read_match(read_own<data::match_query>(query));
    case own_command::read_feed: return encode_reply(read_feed(read_own<data::feed_query>(query)));
    case own_command::export_actors:
      if (terms_ && terms_->limits_state)
        return data::encode_reply<data::export_page>(
          refusal{"version_mismatch", "the kind is being upgraded (see caucus kinds)", 503});
      return encode_reply(
        data_->exporter.read(read_own<data::export_query>(query), last_.wall_ns, format_));
    default: return actor_machine::answer_data(query);
  }
}

std::string shard_machine::save_data() const {
  const bool is_used = data_->elements.was_used() || data_->indexes.was_used()
                       || data_->feed.was_used()
                       || data_->imports.next_expiry_ns() != messaging::never_ns;
  return is_used ? messaging::encode(data_->elements, data_->indexes, data_->feed, data_->imports)
                 : "";
}

result<void> shard_machine::restore_data(std::string_view saved) {
  data_ = std::make_unique<data_parts>(messages_->table(), table_);
  archive_reader from{saved};
  if (!saved.empty()
      && (from(data_->elements, data_->indexes, data_->feed, data_->imports) || !from.at_end()))
    return error{errc::malformed, "its collections, indexes or feed don't decode"};
  if (terms_)
    data_->indexes.mark_missing(terms_->record.program.handlers);
  size_t samples = 0;
  size_t bytes = 0;
  if (!data_->indexes.all().empty())
    data::scan_actors(messages_->table(), {}, [&](auto name, auto state) {
      data_->indexes.verify(index_entries(name, state));
      bytes += state.size();
      return ++samples < verified_actors_max && bytes < step_bytes_max;
    });
  return {};
}

} // namespace caucus
