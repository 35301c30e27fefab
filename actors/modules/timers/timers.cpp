#include "actors/modules/timers/timers.hpp"

#include "actors/call/written_error.hpp"
#include "actors/data/data_model.hpp"
#include "actors/modules/common/causes.hpp"
#include "actors/modules/common/handler_run.hpp"
#include "actors/modules/timers/timer_names.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace caucus::modules {

namespace {

/// An actor with so many timers is paused if a timer of its own starts several more.
constexpr uint64_t flood_timers = 1'000'000;
/// Counting takes a scan, so it is done only for each timer whose number is a multiple of this.
constexpr uint64_t timers_between_counts = 65'536;

messaging::stored_timer to_timer(effect x) {
  return {due_ns_of(x), {std::move(x.message), std::move(x.arguments)}};
}

/// The firings of a timer with this stored cause are told apart by the time since `start_ns`.
/// Causes are odd, so times are doubled.
uint64_t cause_to_store(uint64_t cause, int64_t start_ns) {
  return cause - 2 * static_cast<uint64_t>(start_ns);
}

uint64_t cause_of_firing(const messaging::stored_timer& x) {
  return x.cause == 0 ? 0 : x.cause + 2 * static_cast<uint64_t>(x.due_ns);
}

} // namespace

void timers::declare(command_table& own) {
  using messaging::timer_id;
  own.add_key_spaces({key_spaces::timer, key_spaces::timer_by_time, key_spaces::timer_name,
                      key_spaces::timer_by_name});
  own.add_command<timer_id>(commands::fire_timer, [this](const auto& id) -> apply_result {
    if (auto refused = context_.refusal_before_layout())
      return *std::move(refused);
    if (auto refused = pauses_.refusal_if_full())
      return *std::move(refused);
    return fire(id);
  });
  // Otherwise the next leader would have the timer executed once more.
  own.add_skip<timer_id>(commands::fire_timer,
                         [this](const auto& id) { execute(id, handling::skip); });
  own.add_description<timer_id>(commands::fire_timer, [this](const auto& id, uint64_t) {
    return "a timer of " + context_.path_of(id.actor);
  });
  own.add_command<uint64_t>(commands::due,
                            [this](auto id) { return fire_effect(id, handling::run); });
  own.add_skip<uint64_t>(commands::due, [this](auto id) { fire_effect(id, handling::skip); });
  own.add_description<uint64_t>(commands::due, [](auto, auto) { return "a timer or watch"; });
}

void timers::declare_copies(copy_table& own) {
  for (const auto space : {key_spaces::timer, key_spaces::timer_by_time})
    own.watch(space, [this](auto key, const auto& before, const auto& after) {
      table.note_copied(key, before.has_value(), after.has_value());
    });
}

void timers::prepare(change_set& change) {
  if (!change.asked.changes_effects())
    return;
  std::set<uint64_t> daily;
  for (const auto& naming : change.asked.timer_namings())
    if (naming.is_daily)
      daily.insert(naming.id);
  take(change.asked, change.call.actor, [&](size_t position, const effect& timer) -> uint64_t {
    if (!context_.draft || is_workflow(context_.program)) // Its steps have causes of their own.
      return 0;
    const auto cause = change.call.cause;
    // A request may be repeated days after a restore. Its timer then begins with the same firing
    // again, but a daily one with that of another day.
    return cause_to_store(cause != 0 ? derive_cause(cause, ~position) : context_.draw_random() | 1,
                          daily.contains(timer.id) ? 0 : due_ns_of(timer));
  });
}

int64_t timers::add_to_agenda(agenda& due, const agenda_query& asked) {
  const auto room = asked.room();
  const auto found = table.find_due(asked.now_ns, room - std::min(room, due.commands.size()));
  for (const auto& id : found.ids)
    due.add(commands::fire_timer, id);
  return found.next_ns;
}

void timers::add(std::string_view actor, effect x, uint64_t cause) {
  const messaging::timer_id id{std::string{actor}, x.id};
  auto timer = to_timer(std::move(x));
  timer.cause = cause;
  table.add(id, timer);
  context_.announce(timer.due_ns);
}

void timers::take_names(effects& asked, std::string_view actor) {
  messaging::timer_names names{context_.records, actor};
  for (const auto& naming : asked.timer_namings())
    if (const auto replaced = names.assign(naming))
      asked.cancel(*replaced);
  for (const auto id : asked.cancelled())
    names.remove(id);
  if (asked.is_erased())
    names.clear();
}

void timers::take(effects& asked, std::string_view actor,
                  const std::function<uint64_t(size_t, const effect&)>& cause_at) {
  if (context_.undoes_refusals())
    take_names(asked, actor);
  if (!context_.layout)
    return;
  size_t added = 0;
  bool is_count_due = false;
  for (auto& one : std::exchange(asked.asked(), {})) {
    if (one.kind != effect::kind::after) {
      asked.asked().push_back(std::move(one));
      continue;
    }
    ++added;
    is_count_due = is_count_due || one.id % timers_between_counts == 0;
    const auto cause = cause_at(added, one);
    add(actor, std::move(one), cause);
  }
  const std::string name{actor};
  std::erase_if(asked.cancelled(), [&](uint64_t id) {
    return table.remove({name, id}).has_value();
  });
  if (asked.is_erased())
    table.remove_all_of(name);
  if (context_.due && added > 1 && is_count_due && table.size() >= flood_timers
      && table.count_of(actor, flood_timers) == flood_timers)
    pauses_.pause(actor, messaging::pause_cause::timer_flood);
}

bool timers::is_in_version(const handlers::encoded_message& content) const {
  const auto* row = context_.program.find_command(content.name);
  return row != nullptr && !versions_.refusal_of_new(row->id, content.name)
         && !context_.terms->are_newer(*row, content.arguments);
}

void timers::replace_all(const std::string& actor,
                         std::vector<messaging::portable_timer> imported) {
  messaging::timer_names names{context_.records, actor};
  if (table.size() != 0) {
    names.clear();
    table.remove_all_of(actor);
  }
  for (auto& x : imported) {
    if (const auto replaced = x.name ? names.assign({*x.name, x.id, x.period_ns}) : std::nullopt)
      table.remove({actor, *replaced});
    table.add_imported({actor, x.id}, {x.due_ns, std::move(x.content)});
    effects_.head.waiting.skip_to(x.id + 1);
    context_.announce(x.due_ns);
  }
}

void timers::on_first_layout() {
  const auto ids = effects_.head.waiting.timer_ids();
  for (const auto id : ids)
    if (auto timer = effects_.remove(id))
      add(timer->actor, std::move(timer->content));
  if (!ids.empty() && context_.listener.on_effects)
    context_.listener.on_effects(ids);
}

shared_bytes timers::fire(const messaging::timer_id& id) {
  if (!pauses_.parks(id.actor))
    return execute(id, handling::run);
  // The timer stays in the table, so that an earlier parked message can still cancel it.
  if (auto timer = table.remove(id)) {
    if (!std::exchange(timer->is_parked, true))
      pauses_.queues().park(id.actor, {.timer = id.number});
    table.add(id, *timer);
  }
  return {};
}

shared_bytes timers::fire_effect(uint64_t id, handling how) {
  auto removed = effects_.remove(id);
  if (!removed)
    return {};
  const messaging::timer_id timer{removed->actor, id};
  if (how == handling::skip || !pauses_.parks(timer.actor))
    return finish(timer, to_timer(std::move(removed->content)), how);
  add(timer.actor, std::move(removed->content)); // A watch is parked as a timer.
  return fire(timer);
}

shared_bytes timers::execute(const messaging::timer_id& id, handling how) {
  constexpr int64_t early_ns_max = 60'000'000'000;
  auto timer = table.remove(id);
  // An import has given the id of a due or parked timer to another one.
  if (timer && context_.draft && !timer->is_parked
      && timer->due_ns - early_ns_max > context_.now.wall_ns) {
    table.add(id, *timer);
    return {};
  }
  return timer ? finish(id, *std::move(timer), how) : shared_bytes{};
}

shared_bytes timers::finish(const messaging::timer_id& id, messaging::stored_timer timer,
                            handling how) {
  if (context_.draft && timer.cause == 0 && timer.due_ns != 0) // It is from release 0.3.0.
    timer.cause = cause_from(context_.path_of(id.actor), id.number, timer.due_ns);
  const auto naming = context_.undoes_refusals()
                        ? messaging::timer_names{context_.records, id.actor}.remove(id.number)
                        : std::nullopt;
  const auto next_timer = naming ? repeat_if_periodic(id.actor, timer, *naming) : 0;
  if (how == handling::skip)
    return {};
  const auto& due = context_.due.emplace(std::move(timer.content));
  const auto* row = context_.program.find_command(due.name);
  const auto removed = versions_.refusal_of_new(handlers::hash_of(due.name), due.name);
  if (!removed && row == nullptr)
    throw_missing_command(nullptr);
  const auto cause = cause_of_firing(timer);
  result<std::string> reply = std::string{};
  try {
    reply =
      removed
        ? result<std::string>{*removed}
        : calls_.run({.row = row, .arguments = due.arguments, .actor = id.actor, .cause = cause});
  } catch (const call_deferred& why) {
    timer.content = due;
    put_back(id, std::move(timer), naming, next_timer);
    pauses_.wait(id.actor, why, {.timer = id.number});
    return {};
  }
  // A timer has no caller who could get the error.
  if ((context_.shard || context_.layout) && (!reply || reply->front() != 0))
    letters_.add(context_.to_itself(id.actor, due),
                 reply ? read_written_error(std::string_view{*reply}.substr(1)).reason.message
                       : reply.reason().what,
                 false);
  return reply ? shared_bytes::copy_of(*reply) : shared_bytes{}; // The timer is used up either way.
}

void timers::put_back(const messaging::timer_id& id, messaging::stored_timer timer,
                      const std::optional<handlers::timer_naming>& naming, uint64_t next_timer) {
  if (naming) // That takes the name from the next timer.
    messaging::timer_names{context_.records, id.actor}.assign(*naming);
  if (next_timer != 0)
    table.remove({id.actor, next_timer});
  timer.is_parked = true;
  table.add(id, timer);
}

uint64_t timers::repeat_if_periodic(const std::string& actor, const messaging::stored_timer& timer,
                                    handlers::timer_naming naming) {
  // Its message may have been removed.
  if (naming.period_ns == 0 || versions_.refusal_of_new(handlers::hash_of(timer.content.name), {}))
    return 0;
  // The next one has a new id, so that a repeated entry for this one executes nothing.
  effects asked{context_.now, effects_.head.waiting.next_id()};
  const auto late_ns = std::max<int64_t>(context_.now.wall_ns - timer.due_ns, 0);
  const std::chrono::system_clock::time_point last_due{
    std::chrono::nanoseconds{timer.due_ns + late_ns - late_ns % naming.period_ns}};
  const auto id = naming.id = asked.add_encoded(
    effect::kind::after, {},
    handlers::due_time(last_due, std::chrono::nanoseconds{naming.period_ns}), timer.content);
  asked.timer_namings().push_back(std::move(naming));
  take(asked, actor, [&timer](size_t, const effect&) { return timer.cause; });
  effects_.take(asked, actor);
  return id;
}

void timers::describe_actor(std::string_view actor, nlohmann::json& page) const {
  constexpr uint64_t counted_timers_max = 100'000;
  const auto count = table.count_of(actor, counted_timers_max);
  page["timer_count"] = count;
  if (count == counted_timers_max)
    page["is_complete"] = false;
  auto& listed = page["timers"] = nlohmann::json::array();
  for (const auto& [id, timer] : table.list(actor, described_items_max)) {
    listed.push_back(
      {{"id", id},
       {"message", timer.content.name},
       {"due_ms", timer.due_ns == messaging::never_ns ? nlohmann::json{}
                                                      : nlohmann::json(timer.due_ns / 1'000'000)}});
    if (const auto naming = messaging::timer_names{context_.records, actor}.find(id))
      listed.back().update({{"name", naming->name}, {"period_ms", naming->period_ns / 1'000'000}});
  }
}

} // namespace caucus::modules
