#include "actors/modules/states/named_states.hpp"

#include "actors/data/actor_loader.hpp"
#include "actors/data/actor_records.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/messaging/message_rules.hpp"
#include "actors/modules/states/commands.hpp"
#include "actors/modules/states/watched_call.hpp"
#include "actors/outcomes/crash_watch.hpp"
#include "caucus/named_actors.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

namespace {

using data::key_of_actor;

constexpr size_t result_bytes_max = size_t{16} << 20;
constexpr auto blocked_call_text =
  "this call or one like it has crashed a node, so it isn't run (see caucus actors)";

bool is_large(size_t state_bytes) { return state_bytes > actor_state_bytes_max / 2; }

size_t size_of_state(const std::optional<std::string>& state) { return state ? state->size() : 0; }

} // namespace

void named_states::declare(command_table& table) {
  table.add_key_spaces({key_spaces::actor});
  using name_query = std::tuple<uint32_t, std::string, std::string, uint32_t>;
  table.add_query<name_query>(commands::list_names, [this](const name_query& x) {
    const auto& [row, prefix, after, limit] = x;
    return list_names(limit, prefix, after);
  });
}

void named_states::declare_copies(copy_table& table) {
  table.watch(key_spaces::actor,
              [this](auto, const auto& before, const auto& after) { count(before, after); });
  table.add_values(heads::state_format, head.written_format, head.format_history);
  table.add_changes(
    heads::commands,
    [this] {
      return unlogged_commands_ != 0 ? std::optional{std::exchange(unlogged_commands_, 0)}
                                     : std::nullopt;
    },
    [this](uint32_t commands) {
      if (context_.gauge)
        context_.gauge->commands.fetch_add(commands, std::memory_order_relaxed);
    });
}

std::optional<std::string> named_states::stored_state(std::string_view actor) const {
  return context_.records.find(key_of_actor(actor));
}

state_operations::pointer named_states::load(std::optional<std::string_view> stored) const {
  return load_actor(context_.program, stored, &reader_, context_.type_limits());
}

state_operations::pointer named_states::find_state(std::string_view actor) const {
  const auto stored = stored_state(actor);
  return stored ? load(stored) : nullptr;
}

handler_result named_states::run(const invocation& x,
                                 const std::optional<std::string>& stored) const {
  const bool is_in_draft = context_.draft != nullptr;
  const handler_input input{x, stored, context_.terms, context_.now, is_in_draft};
  auto& late = *context_.late;
  if (late.watch.is_armed && !late.is_empty())
    if (auto made = late.take_result(input))
      return *std::move(made);

  auto asked = effects_.effects_for(x);
  asked.set_exists(stored.has_value());
  if (!runs_for_entry()) {
    asked.set_limited(!is_workflow(context_.program));
    if (x.seed != 0)
      asked.set_random_seed(x.seed);
    else
      context_.set_random_source(asked);
  }
  return watched_call{context_, input, std::move(asked)}.execute();
}

bool named_states::is_blocked(const invocation& x) const {
  return !runs_for_entry() && crashes_.is_blocked(running_call_of(x));
}

const outcomes::crash_file* named_states::crash_file() const {
  const auto& services = context_.listener.services;
  return services && context_.late->watch.is_armed ? services->crashes.get() : nullptr;
}

void named_states::require_whole_result(const invocation& x, const handler_result& made) const {
  if (made.loses_result && context_.draft && x.origin != nullptr
      && !x.origin->message.on_result.name.empty())
    versions_.defer("the result of " + x.row->name, true);
}

std::string named_states::evaluate(const invocation& x) const {
  if (is_blocked(x))
    throw std::runtime_error{blocked_call_text};
  const outcomes::blame_scope blamed{crash_file(), running_call_of(x)};
  auto made = run(x, stored_state(x.actor));
  require_whole_result(x, made);
  if (made.thrown)
    std::rethrow_exception(made.thrown);
  if (context_.draft)
    require_fitting_answer(x, made.reply);
  return std::move(made.reply);
}

result<std::string> named_states::execute(const invocation& x) {
  if (is_blocked(x))
    return error{errc::rejected_by_machine, blocked_call_text};
  const outcomes::blame_scope blamed{crash_file(), running_call_of(x)};
  auto before = stored_state(x.actor);
  auto made = run(x, before);
  require_whole_result(x, made);
  // The run's reader is gone, and writing a removed field may read elements.
  if (made.state)
    for (const auto& field : data_model::of(context_.program).collections)
      if (auto& source = field.thunks->in(made.state.get()).source; source != nullptr)
        source = &reader_;
  change_set change{x, std::move(made.asked), std::move(before)};
  if (!complete(change, made))
    return std::move(made.reply);
  if (auto allowed = check_limits(change); !allowed)
    return allowed.reason();
  if (auto admitted = all_.admit(change); !admitted)
    return admitted.reason();
  if (change.after)
    versions_.look_for_discarded_write(made.state.get(), *change.after,
                                       change.elements.loses_fields);
  commit_and_store(change);
  return std::move(made.reply);
}

bool named_states::complete(change_set& change, handler_result& made) const try {
  if (made.thrown)
    std::rethrow_exception(made.thrown);
  if (context_.draft && made.reply.size() > result_bytes_max)
    throw std::length_error{"a command's result has at most " + std::to_string(result_bytes_max)
                            + " bytes"};
  if (context_.draft)
    require_fitting_answer(change.call, made.reply);
  if (is_undone(context_, made.reply))
    return false;
  const auto& program = context_.program;
  // The log records a workflow's messages, so no version of the program may refuse or drop them.
  if (!is_workflow(program))
    versions_.check_messages(change.asked);
  if (change.asked.is_erased()) {
    change.elements.dropped = std::move(made.owned);
    return true;
  }
  if (program.model != nullptr)
    change.elements =
      elements_.prepare(made.state.get(), std::move(made.owned), context_.type_limits());
  change.after.emplace().reserve(size_of_state(change.before));
  if (program.state.save(made.state.get(), *change.after, nullptr, context_.type_limits()))
    throw std::runtime_error{"its state can't be written"};
  return true;
} catch (...) {
  made.reply = result_of_thrown(*change.call.row);
  return false;
}

result<void> named_states::check_limits(const change_set& change) const {
  if (const auto bytes = size_of_state(change.after); bytes > actor_state_bytes_max)
    return error{errc::rejected_by_machine,
                 "after " + change.call.row->name + " the actor's state would have "
                   + std::to_string(bytes) + " bytes, and a named actor has at most "
                   + std::to_string(actor_state_bytes_max)};
  for (const auto& message : change.asked.messages())
    if (auto objection = messaging::objection_to(message); !objection.empty())
      return error{errc::rejected_by_machine, std::move(objection)};
  return {};
}

result<void> named_states::erase(const std::string& actor) {
  replace(actor, std::nullopt);
  return {};
}

void named_states::replace(const std::string& actor, std::optional<std::string> state) {
  const invocation call{.actor = actor};
  change_set change{call, effects_.effects_for(call), stored_state(actor), std::move(state)};
  if (!change.after)
    change.asked.erase();
  if (change.before && !data_model::of(context_.program).collections.empty()) {
    static_cast<void>(load(change.before));
    change.elements.dropped = reader_.owned();
  }
  commit_and_store(change);
}

void named_states::commit_and_store(change_set& change) {
  const auto actor = change.call.actor;
  const auto bytes_before = size_of_state(change.before);
  const auto bytes = size_of_state(change.after);
  if (is_large(bytes) && !is_large(bytes_before)
      && context_.take_turn_to_warn(next_large_actor_line_ns_))
    context_.warn("event=actor_large actor=" + json_codec::quoted(context_.path_of(actor))
                  + " bytes=" + std::to_string(bytes)
                  + " limit=" + std::to_string(actor_state_bytes_max));
  change.has_new_state = change.before != change.after;
  if (change.after)
    change.traced = *change.after;
  all_.commit(change);
  if (std::exchange(head.written_format, format_) != format_)
    head.format_history =
      rng::mix(rng::mix(head.format_history ^ format_) ^ context_.now.index.value());
  count(change.before, change.after);
  ++unlogged_commands_;
  context_.records.replace(key_of_actor(actor), change.before, std::move(change.after));
  if (context_.gauge)
    context_.gauge->commands.fetch_add(1, std::memory_order_relaxed);
}

void named_states::count(const std::optional<std::string>& before,
                         const std::optional<std::string>& after) {
  head.actors = head.actors + (after ? 1 : 0) - (before ? 1 : 0);
  count_large_actors(size_of_state(before), size_of_state(after));
}

void named_states::count_large_actors(size_t bytes_before, size_t bytes_after) {
  large_actors = large_actors + (is_large(bytes_after) ? 1 : 0) - (is_large(bytes_before) ? 1 : 0);
}

void named_states::before_switch(const upgrades::version_terms* previous,
                                 const upgrades::version_terms& next) {
  // Before the first switch, this program may have written states with fields that the group's
  // version lacks. Later each state is stored within the limits.
  if (previous != nullptr || !next.limits_state || head.written_format != format_)
    return;
  constexpr size_t at_a_time = 1000;
  const auto prefix = key_of_actor({});
  for (auto from = prefix; !from.empty();) {
    std::vector<std::pair<std::string, std::string>> some;
    context_.records.scan_range(from, records::end_of_prefix(prefix), [&](auto key, auto value) {
      some.emplace_back(key, value);
      return some.size() < at_a_time;
    });
    from = some.size() < at_a_time ? std::string{} : some.back().first + '\0';
    for (const auto& [key, before] : some) {
      conversion older{.limits = next.scope.limits};
      if (context_.program.state.convert(before, older) || !older.has_lowered())
        continue;
      count_large_actors(before.size(), older.bytes.size());
      context_.records.replace(key, before, std::move(older.bytes));
    }
  }
}

void named_states::on_version_change() { format_ = state_format(context_); }

result<void> named_states::restore_records(
  const std::function<result<void>(const records::record_table::record_visitor&)>& read) {
  // Without a layout, only reading the states shows that a new class has other fields.
  const bool reads_states =
    !context_.layout && context_.program.undoes_refusals && !context_.undoes_refusals();
  caf::error unreadable;
  large_actors = 0;
  auto restored = read([&](const records::record& x) {
    if (x.key.front() != static_cast<char>(key_spaces::actor))
      return;
    count_large_actors(0, x.value.value_or("").size());
    if (conversion unused; reads_states && !unreadable)
      unreadable = context_.program.state.convert(x.value.value_or(""), unused);
  });
  if (restored && unreadable)
    return error{errc::version_mismatch, "this program can't read the stored actors ("
                                           + to_string(unreadable)
                                           + "): keep their fields, or start the previous program"};
  return restored;
}

shared_bytes named_states::list_names(uint32_t limit, const std::string& prefix,
                                      const std::string& after) const {
  constexpr uint32_t names_in_page_max = 1000;
  limit = std::min(limit, names_in_page_max);
  std::set<std::string> names;
  context_.records.scan_prefix(
    key_of_actor(prefix),
    [&](auto key, auto) {
      if (names.size() < limit)
        names.emplace_hint(names.end(), key.substr(1));
      return names.size() < limit;
    },
    key_of_actor(after) + '\0');
  std::string page;
  handlers::write_value(page, names);
  return shared_bytes::copy_of(page);
}

void named_states::publish(actor_gauge& gauge) {
  gauge.actors.store(head.actors, std::memory_order_relaxed);
  gauge.large_actors.store(large_actors, std::memory_order_relaxed);
}

void named_states::describe_actor(std::string_view actor, nlohmann::json& page) const {
  const auto stored = stored_state(actor);
  page["exists"] = stored.has_value();
  page["state_bytes"] = size_of_state(stored);
}

std::string named_states::describe() const {
  return R"({"actors":)" + std::to_string(head.actors) + "}";
}

} // namespace caucus::modules
