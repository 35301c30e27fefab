#include "actors/named/shard_machine.hpp"

#include "actors/data/actor_records.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/named/actor_loader.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/named_actors.hpp"

namespace caucus {

namespace {

constexpr uint32_t shard_snapshot_version = 1;
/// Its head ends with the version of the program.
constexpr uint32_t versioned_shard_snapshot_version = 2;
/// The layout and the trace follow that.
constexpr uint32_t traced_shard_snapshot_version = 3;
/// The heads of collections, indexes, the feed and imports follow those.
constexpr uint32_t data_shard_snapshot_version = 4;
constexpr uint32_t names_in_page_max = 1000;

using data::key_of_actor;

bool is_large(size_t state_bytes) { return state_bytes > actor_state_bytes_max / 2; }

class shard_view final : public snapshot_view {
public:
  shard_view(std::string head, std::unique_ptr<snapshot_view> rest)
    : head_{std::move(head)}, rest_{std::move(rest)} {}

  result<void> write(snapshot_sink& into) const override {
    auto written = messaging::write_section(into, head_);
    return written ? rest_->write(into) : written;
  }

private:
  std::string head_;
  std::unique_ptr<snapshot_view> rest_;
};

shard_id require_shard(const std::string& group) {
  const auto shard = parse_shard_name(group);
  if (!shard)
    throw std::invalid_argument{"it is a placed group, but this program offers its kind as named "
                                "actors: use offer, not offer_actors"};
  return *shard;
}

} // namespace

shard_machine::shard_machine(const handler_table& table, machine_listener tells,
                             const std::string& group)
  : actor_machine{table, std::move(tells), group},
    kind_{kind_of(group)},
    shard_{require_shard(group)},
    format_{state_format()} {
  data_ = std::make_unique<data_parts>(messages().table(), table_);
  publish();
}

bool shard_machine::has_name(std::string_view actor) const {
  return shard_for(hash_actor_name(actor), shard_.count) == shard_;
}

bool shard_machine::is_receiver(const handlers::addressed_message& x) const {
  return x.kind == kind_ && has_name(x.name) && check_actor_name(x.name);
}

apply_result shard_machine::apply_request(std::string_view command) {
  const auto named = split_named(command);
  auto call = named ? read_request(named->second) : invocation{};
  if (!named)
    require_command(nullptr);
  call.actor = named->first;
  if (!has_name(call.actor))
    return error{errc::rejected_by_machine, "the actor belongs to another shard than " + group_};
  return execute_request(call);
}

void shard_machine::read_ahead(std::string_view request) const {
  const auto keyed = split_keyed(request);
  if (const auto named = split_named(keyed ? keyed->request : request))
    messages_->table().read_ahead(key_of_actor(named->first));
}

void shard_machine::reset_new_fields(const type_versions& limits, bool is_first) {
  // Later each state is stored within the limits. Only this program has written newer ones.
  if (!is_first || written_format_ != format_)
    return;
  constexpr size_t at_a_time = 1000;
  const auto prefix = key_of_actor({});
  for (auto from = prefix; !from.empty();) {
    std::vector<std::pair<std::string, std::string>> some;
    messages_->table().scan(from, [&](auto key, auto value) {
      if (key.starts_with(prefix))
        some.emplace_back(key, value);
      return key.starts_with(prefix) && some.size() < at_a_time;
    });
    from = some.size() < at_a_time ? std::string{} : some.back().first + '\0';
    for (const auto& [key, before] : some) {
      conversion older{.limits = limits};
      if (table_.state.convert(before, older) || !older.has_lowered())
        continue;
      count_large_actors(before.size(), older.bytes.size());
      messages_->table().replace(key, before, std::move(older.bytes));
    }
  }
}

void shard_machine::on_version_change() {
  format_ = state_format();
  if (terms_)
    data_->indexes.switch_to(terms_->record.program.handlers, actors_ != 0);
  publish_indexes();
  if (data_->indexes.find_unfilled() != 0)
    announce(0);
}

state_operations::pointer shard_machine::load(std::optional<std::string_view> stored) const {
  return load_actor(table_, stored, &data_->reader, type_limits());
}

std::string shard_machine::run_limited(const invocation& x, void* state, effects& asked) const {
  const auto run = [&] { return run_handler(x, state, asked); };
  return table_.model != nullptr ? data_->reader.limited(run) : run();
}

result<std::string> shard_machine::execute(const invocation& x) {
  const auto key = key_of_actor(x.actor);
  const auto before = messages_->table().find(key);
  const auto state = load(before);
  auto asked = effects_for(x.actor, x);
  asked.set_exists(before.has_value());
  std::string result;
  tables::record_table::value after;
  data::element_changes elements;
  try {
    result = run_limited(x, state.get(), asked);
    if (is_undone(result))
      return result;
    check_own_messages(asked);
    if (asked.is_erased())
      elements.dropped = data_->reader.owned();
    else if (table_.model != nullptr)
      elements = data_->elements.prepare(state.get(), data_->reader.owned(), type_limits());
    if (!asked.is_erased())
      after.emplace().reserve(before ? before->size() : 0);
    if (after && table_.state.save(state.get(), *after, nullptr, type_limits()))
      throw std::runtime_error{"its state can't be written"};
  } catch (...) {
    return result_of_thrown(*x.row);
  }
  if (auto admitted = admit(x, asked, after ? after->size() : 0); !admitted)
    return admitted.reason();
  if (after)
    look_for_discarded_write(state.get(), *after);
  commit(x, key, before, std::move(after), asked, std::move(elements));
  return result;
}

result<void> shard_machine::erase_actor(const std::string& actor) {
  const invocation call{.actor = actor};
  auto asked = effects_for(actor, call);
  asked.erase();
  const auto before = stored_state(actor);
  commit(call, key_of_actor(actor), before, {}, asked, dropping_collections(before));
  return {};
}

void shard_machine::commit(const invocation& x, const std::string& key,
                           const tables::record_table::value& before,
                           tables::record_table::value after, effects& asked,
                           data::element_changes elements) {
  add_to_trace(after ? *after : std::string_view{}, asked);
  if (after && is_large(after->size()) && !(before && is_large(before->size())))
    note_large_actor(x.actor, after->size());
  if (table_.model != nullptr || !data_->indexes.all().empty() || data_->feed.settings().is_on)
    commit_data(x.actor, before, after, std::move(elements));
  store(key, before, std::move(after));
  note_change(x.actor);
  const bool changes_effects = asked.changes_effects();
  if (!changes_effects && asked.messages().empty())
    return;
  take_timers(asked, x);
  pause_if_flooding(asked, x);
  if (changes_effects)
    assign_effects(asked, std::string{x.actor});
  take_effects(asked, kind_, x.actor);
}

void shard_machine::count_large_actors(size_t bytes_before, size_t bytes_after) {
  large_actors_ =
    large_actors_ + (is_large(bytes_after) ? 1 : 0) - (is_large(bytes_before) ? 1 : 0);
}

void shard_machine::note_large_actor(std::string_view actor, size_t bytes) {
  if (!take_turn_to_warn(next_large_actor_line_ns_))
    return;
  warn("event=actor_large actor=" + json_codec::quoted(path_of(actor))
       + " bytes=" + std::to_string(bytes) + " limit=" + std::to_string(actor_state_bytes_max));
}

result<void> shard_machine::admit(const invocation& x, effects& asked, size_t state_bytes) const {
  if (state_bytes > actor_state_bytes_max)
    return error{errc::rejected_by_machine,
                 "after " + x.row->name + " the actor's state would have "
                   + std::to_string(state_bytes) + " bytes, and a named actor has at most "
                   + std::to_string(actor_state_bytes_max)};
  for (const auto& message : asked.messages())
    if (auto objection = messaging::objection_to(message); !objection.empty())
      return error{errc::rejected_by_machine, std::move(objection)};
  if (!x.is_from_outside)
    return {};
  const auto is_send = [](const effect& one) { return one.kind == effect::kind::send; };
  if (effects_.is_full() && std::ranges::any_of(asked.asked(), is_send))
    return error{errc::machine_busy,
                 "too many messages are waiting for actors that don't accept them, the first for "
                   + effects_.first_receiver()};
  return admit_messages(asked, x.actor);
}

void shard_machine::store(const std::string& key, const tables::record_table::value& before,
                          tables::record_table::value after) {
  if (std::exchange(written_format_, format_) != format_)
    format_history_ = rng::mix(rng::mix(format_history_ ^ format_) ^ last_.index.value());
  actors_ = actors_ + (after ? 1 : 0) - (before ? 1 : 0);
  count_large_actors(before ? before->size() : 0, after ? after->size() : 0);
  messages_->table().replace(key, before, std::move(after));
  if (gauge_) {
    gauge_->actors.store(actors_, std::memory_order_relaxed);
    gauge_->large_actors.store(large_actors_, std::memory_order_relaxed);
    gauge_->commands.fetch_add(1, std::memory_order_relaxed);
  }
}

void shard_machine::assign_effects(effects& asked, const std::string& actor) {
  for (const auto& x : asked.asked()) {
    owners_.emplace(x.id, actor);
    owned_.emplace(actor, x.id);
  }
  auto& cancelled = asked.cancelled();
  std::erase_if(cancelled, [&](uint64_t id) { return !owned_.contains({actor, id}); });
  if (asked.is_erased()) {
    const auto first_new = effects_.next_id();
    for (auto at = owned_.lower_bound({actor, 0}); at != owned_.end() && at->first == actor; ++at) {
      const auto id = at->second;
      const auto& one = id >= first_new
                          ? *std::ranges::lower_bound(asked.asked(), id, {}, &effect::id)
                          : *effects_.find(id);
      if (one.kind != effect::kind::send)
        cancelled.push_back(id);
    }
  }
  for (const auto id : cancelled)
    forget_effect(id);
}

std::string shard_machine::forget_effect(uint64_t id) {
  auto owner = owners_.extract(id);
  if (!owner)
    return {};
  owned_.erase({owner.mapped(), id});
  return std::move(owner.mapped());
}

std::string shard_machine::evaluate(const invocation& x) const {
  const auto stored = stored_state(x.actor);
  auto about = effects_for(x.actor, x);
  about.set_exists(stored.has_value());
  return run_limited(x, load(stored).get(), about);
}

std::optional<std::string> shard_machine::stored_state(std::string_view actor) const {
  return messages_->table().find(key_of_actor(actor));
}

std::optional<uint64_t> shard_machine::state_bytes(std::string_view actor) const {
  const auto stored = stored_state(actor);
  return stored ? std::optional<uint64_t>{stored->size()} : std::nullopt;
}

state_operations::pointer shard_machine::find_state(std::string_view actor) const {
  const auto stored = stored_state(actor);
  return stored ? load(stored) : nullptr;
}

apply_result shard_machine::answer_request(const shared_bytes& question) const {
  if (is_own(question, own_command::list_names))
    return shared_bytes::copy_of(list_names(question.view().substr(own_prefix.size() + 1)));
  const auto named = split_named(question.view());
  if (!named || !has_name(named->first))
    return error{errc::rejected_by_machine,
                 group_ + " is a shard: ask one of its actors, with a handle from node::actor"};
  auto call = read_request(named->second);
  call.actor = named->first;
  return evaluate_request(call);
}

std::string shard_machine::list_names(std::string_view request) const {
  uint32_t row = 0;
  std::string prefix;
  std::string after;
  uint32_t limit = 0;
  std::tie(row, prefix, after, limit) =
    messaging::decode<std::tuple<uint32_t, std::string, std::string, uint32_t>>(request);
  limit = std::min(limit, names_in_page_max);
  const auto wanted = key_of_actor(prefix);
  std::set<std::string> names;
  messages_->table().scan_prefix(
    wanted,
    [&](auto key, auto) {
      if (names.size() < limit)
        names.emplace_hint(names.end(), key.substr(1));
      return names.size() < limit;
    },
    key_of_actor(after) + '\0');
  std::string result;
  handlers::write_value(result, names);
  return result;
}

uint64_t shard_machine::digest() const {
  const auto feed =
    data_->feed.was_used() ? tables::digest_of("", messaging::encode(data_->feed)) : 0;
  return feed + messages_->digest() + tables::digest_of("", messaging::encode(effects_, owners_));
}

std::string shard_machine::describe() const {
  return R"({"actors":)" + std::to_string(actors_) + "}";
}

std::unique_ptr<snapshot_view> shard_machine::take_view() const {
  const auto data_head = save_data();
  const auto version = !data_head.empty() ? data_shard_snapshot_version
                       : layout_          ? traced_shard_snapshot_version
                       : terms_           ? versioned_shard_snapshot_version
                                          : shard_snapshot_version;
  return std::make_unique<shard_view>(
    messaging::encode(version, shard_.number, shard_.count, last_.index.value(), last_.term.value(),
                      last_.wall_ns, actors_, written_format_, format_history_, effects_, owners_)
      + (version >= versioned_shard_snapshot_version
           ? messaging::encode(terms_ ? terms_->record : upgrades::version_record{})
           : "")
      + (version >= traced_shard_snapshot_version ? messaging::encode(save_layout()) : "")
      + (version >= data_shard_snapshot_version ? messaging::encode(data_head) : ""),
    messages_->take_view());
}

result<void> shard_machine::restore_records(snapshot_source& from) {
  // Without a layout, only reading the states shows that a new class has other fields.
  const bool reads_states = !layout_ && table_.undoes_refusals && !undoes_refusals();
  caf::error unreadable;
  large_actors_ = 0;
  auto restored = messages_->restore(from, [&](const tables::record& x) {
    if (x.key.front() != static_cast<char>(messaging::key_space::actor))
      return;
    count_large_actors(0, x.value.value_or("").size());
    if (conversion unused; reads_states && !unreadable)
      unreadable = table_.state.convert(x.value.value_or(""), unused);
  });
  if (restored && unreadable)
    return error{errc::version_mismatch, "this program can't read the stored actors ("
                                           + to_string(unreadable)
                                           + "): keep their fields, or start the previous program"};
  return restored;
}

result<void> shard_machine::restore(snapshot_source& from) {
  const auto head = messaging::read_section(from);
  if (!head)
    return head.reason();
  archive_reader reader{*head};
  uint32_t version = 0;
  shard_id shard;
  uint64_t index = 0;
  uint64_t term = 0;
  int64_t wall_ns = 0;
  upgrades::version_record record;
  std::string layout;
  std::string data_head;
  if (reader(version) || version == 0 || version > data_shard_snapshot_version)
    return error{errc::version_mismatch, "it isn't a shard's, or a newer release has written it"};
  if (reader(shard.number, shard.count, index, term, wall_ns, actors_, written_format_,
             format_history_, effects_, owners_)
      || (version >= versioned_shard_snapshot_version && reader(record))
      || (version >= traced_shard_snapshot_version && reader(layout))
      || (version >= data_shard_snapshot_version && reader(data_head)) || !reader.at_end())
    return error{errc::malformed, "its head doesn't decode"};
  if (shard != shard_) // Its actors would seem to be gone.
    return error{errc::malformed, "it is one of the shard " + shard_name(kind_, shard)};
  if (auto restored = restore_version(record); !restored)
    return restored;
  if (auto restored = restore_layout(layout); !restored)
    return restored;
  if (auto restored = restore_records(from); !restored)
    return restored;
  if (auto restored = restore_data(data_head); !restored)
    return restored;
  last_ = {index_t{index}, term_t{term}, wall_ns};
  changes_.reset();
  owned_.clear();
  for (const auto& [id, actor] : owners_)
    owned_.emplace(actor, id);
  finish_restore();
  publish_indexes();
  if (gauge_) {
    gauge_->actors = actors_;
    gauge_->large_actors = large_actors_;
  }
  return {};
}

machine_factory make_shard_machine(const handler_table& table, machine_listener tells,
                                   const std::string& group) {
  return [table, tells = std::move(tells), group] {
    return is_workflow(table) ? table.model->make_shard(table, tells, group)
                              : std::make_unique<shard_machine>(table, tells, group);
  };
}

} // namespace caucus
