// Another part of actor_machine: timers, and the agenda from which the leader learns of them.

#include "actors/message_state/idempotency_keys.hpp"
#include "actors/message_state/timer_names.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/replicated/machine/written_error.hpp"

namespace caucus {

namespace {

/// An actor with so many timers is paused if a timer of its own starts several more.
constexpr uint64_t flood_timers = 1'000'000;
/// Counting takes a scan, so it is done only for each timer whose number is a multiple of this.
constexpr uint64_t timers_between_counts = 65'536;

} // namespace

agenda actor_machine::read_agenda(const agenda_query& x) const {
  constexpr size_t unparks_max = 64;
  announced_ns_ = messaging::never_ns;
  agenda found{.has_layout = layout_ != nullptr};
  if (!layout_ || !messages_)
    return found;
  const auto room = std::min<size_t>(x.commands_max, agenda::commands_max);
  const auto add = [&](own_command kind, const auto& body) {
    found.commands.emplace_back(encode_own(kind, body).view());
  };
  const auto sweep_ns = messaging::idempotency_keys{messages_->table()}.next_sweep_ns();
  if (sweep_ns <= x.now_ns)
    add(own_command::expire_keys, std::tuple{});
  const auto other_ns = add_to_agenda(found, x);
  const auto& queues = messages_->paused().all();
  const auto working = static_cast<size_t>(
    std::ranges::count_if(queues, [](const auto& one) { return one.second.has_work(); }));
  for (const auto& [actor, queue] : queues) {
    // A command may execute only one timer. Half of the room is left for due timers.
    const auto share =
      queue.has_work() ? std::min<uint64_t>(queue.end - queue.first, 1 + unparks_max / working) : 0;
    for (size_t i = 0; i < share && 2 * found.commands.size() < room; ++i)
      add(own_command::unpark, actor);
  }
  const auto timers =
    messages_->timers().find_due(x.now_ns, room - std::min(room, found.commands.size()));
  for (const auto& id : timers.ids)
    add(own_command::fire_timer, id);
  found.next_ns = std::min({sweep_ns, other_ns, timers.next_ns});
  if (gauge_)
    gauge_->next_due_ns = found.commands.empty() ? found.next_ns : x.now_ns;
  return found;
}

void actor_machine::announce(int64_t due_ns) {
  if (!layout_ || due_ns >= announced_ns_)
    return;
  announced_ns_ = due_ns;
  if (gauge_)
    gauge_->next_due_ns = std::min(gauge_->next_due_ns.load(), due_ns);
  if (tells_.on_agenda)
    tells_.on_agenda(due_ns);
}

void actor_machine::add_timer(std::string_view actor, effect x) {
  const auto due_ns = due_ns_of(x);
  messages().timers().add({std::string{actor}, x.id},
                          {due_ns, {std::move(x.message), std::move(x.arguments)}});
  announce(due_ns);
}

void actor_machine::take_timer_names(effects& asked, const std::string& actor) {
  const auto sets_timer = [](const handlers::timer_naming& x) { return x.id != 0; };
  if (!undoes_refusals() || (!messages_ && std::ranges::none_of(asked.timer_namings(), sets_timer)))
    return;
  messaging::timer_names names{messages().table(), actor};
  for (const auto& naming : asked.timer_namings())
    if (const auto replaced = names.assign(naming))
      asked.cancel(*replaced);
  for (const auto id : asked.cancelled())
    names.remove(id);
  if (asked.is_erased())
    names.clear();
}

void actor_machine::use_up_timer(const messaging::timer_id& id,
                                 const messaging::stored_timer& timer) {
  if (!undoes_refusals() || !messages_)
    return;
  auto naming = messaging::timer_names{messages_->table(), id.actor}.remove(id.number);
  if (!naming || naming->period_ns == 0)
    return;
  if (refusal_of_new(handlers::hash_of(timer.content.name), {})) // Its message has been removed.
    return;
  // The next one has a new id, so that a repeated entry for this one executes nothing.
  effects asked{last_, effects_.next_id()};
  const auto late_ns = std::max<int64_t>(last_.wall_ns - timer.due_ns, 0);
  const std::chrono::system_clock::time_point last_due{
    std::chrono::nanoseconds{timer.due_ns + late_ns - late_ns % naming->period_ns}};
  naming->id = asked.add_encoded(
    effect::kind::after, {},
    handlers::due_time(last_due, std::chrono::nanoseconds{naming->period_ns}), timer.content);
  asked.timer_namings().push_back(*std::move(naming));
  take_timers(asked, {.actor = id.actor});
  assign_effects(asked, id.actor);
  take_effects(asked, {}, {});
}

void actor_machine::skip_timer(const messaging::timer_id& id) {
  if (const auto timer = messages().timers().remove(id))
    use_up_timer(id, *timer);
}

void actor_machine::take_timers(effects& asked, const invocation& x) {
  if (!asked.changes_effects())
    return;
  const std::string actor{x.actor};
  take_timer_names(asked, actor);
  if (!layout_)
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
    add_timer(x.actor, std::move(one));
  }
  if (!messages_)
    return;
  auto& timers = messages_->timers();
  std::erase_if(asked.cancelled(), [&](uint64_t id) {
    return timers.remove({actor, id}).has_value();
  });
  if (asked.is_erased())
    timers.remove_all_of(actor);
  const bool is_timer_handler = due_.has_value();
  if (is_timer_handler && added > 1 && is_count_due && timers.size() >= flood_timers
      && timers.count_of(actor, flood_timers) == flood_timers)
    pause(actor, messaging::pause_cause::timer_flood);
}

void actor_machine::move_timers_into_table() {
  const auto ids = effects_.timer_ids();
  for (const auto id : ids)
    if (auto timer = effects_.remove(id))
      add_timer(forget_effect(id), *std::move(timer));
  if (!ids.empty() && tells_.on_effects)
    tells_.on_effects(ids);
}

apply_result actor_machine::apply_due(uint64_t id) {
  auto due = effects_.remove(id);
  if (!due)
    return shared_bytes{};
  const auto actor = forget_effect(id);
  if (messages_ && messages_->paused().find(actor) != nullptr) { // A watch is parked as a timer.
    add_timer(actor, *std::move(due));
    return apply_timer({actor, id});
  }
  use_up_timer({actor, id}, {due_ns_of(*due), {due->message, due->arguments}});
  due_ = std::move(due);
  return run_due(actor);
}

apply_result actor_machine::apply_timer(const messaging::timer_id& id) {
  if (messages().paused().find(id.actor) == nullptr)
    return run_timer(id);
  // The timer stays in the table, so that an earlier parked message can still cancel it.
  if (auto timer = messages().timers().remove(id)) {
    if (!std::exchange(timer->is_parked, true))
      messages().paused().park(id.actor, {.timer = id.number});
    messages().timers().add(id, *timer);
  }
  return shared_bytes{};
}

apply_result actor_machine::run_timer(const messaging::timer_id& id) {
  auto timer = messages().timers().remove(id);
  if (!timer)
    return shared_bytes{};
  use_up_timer(id, *timer);
  due_.emplace().message = std::move(timer->content.name);
  due_->arguments = std::move(timer->content.arguments);
  return run_due(id.actor);
}

apply_result actor_machine::run_due(const std::string& actor) {
  const auto* row = table_.find_command(due_->message);
  const auto removed = refusal_of_new(handlers::hash_of(due_->message), due_->message);
  if (!removed)
    require_command(row);
  const auto reply = removed
                       ? result<std::string>{*removed}
                       : call_handler({.row = row, .arguments = due_->arguments, .actor = actor});
  // A timer has no caller who could get the error.
  if ((table_.is_sharded || layout_) && (!reply || reply->front() != 0))
    messages().add_dead_letter(
      last_, to_itself(actor, {due_->message, due_->arguments}),
      reply ? read_written_error(std::string_view{*reply}.substr(1)).reason.message
            : reply.reason().what,
      false);
  if (removed)
    due_.reset();
  return reply ? shared_bytes::copy_of(*reply) : shared_bytes{}; // The timer is used up either way.
}

} // namespace caucus
