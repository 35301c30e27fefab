#include "actors/modules/control/control.hpp"
#include "actors/modules/common/late_calls.hpp"

namespace caucus::modules {

void control::declare(command_table& table) {
  table.add_command<actor_control>(commands::control_actor,
                                   [this](auto x) { return apply(std::move(x)); });
  table.add_command<std::string>(
    commands::unpark, [this](const auto& actor) { return unpark(actor, handling::run); });
  table.add_skip<std::string>(commands::unpark,
                              [this](const auto& actor) { return unpark(actor, handling::skip); });
  table.add_description<std::string>(commands::unpark, [this](const auto& actor, uint64_t) {
    return "what was parked for " + context_.path_of(actor);
  });
}

result<void> control::apply(actor_control x) {
  if (auto refused = context_.refusal_before_layout())
    return *std::move(refused);
  if (!context_.shard)
    x.actor.clear();
  else if (!check_actor_name(x.actor) || !context_.has_name(x.actor))
    return error{errc::rejected_by_machine,
                 "the actor doesn't belong to the shard " + context_.group};
  switch (x.action) {
    case actor_action::pause:
      if (!pauses_.pause(x.actor, messaging::pause_cause::operator_request))
        return error{errc::rejected_by_machine,
                     "a shard has at most " + std::to_string(messaging::paused_actors::actors_max)
                       + " paused actors"};
      break;
    case actor_action::resume:
      if (auto allowed = target_.check_resume(x.actor); !allowed)
        return allowed;
      pauses_.resume(x.actor);
      crashes_.forget(x.actor);
      break;
    case actor_action::erase:
      if (auto erased = target_.erase(x.actor); !erased)
        return erased;
      pauses_.queues().discard_parked(x.actor);
      break;
  }
  context_.announce(0);
  return {};
}

bool control::can_go_on(const std::string& actor,
                        const messaging::paused_actors::actor_queue& queue) const {
  if (queue.has_work() || !queue.is_waiting())
    return queue.has_work();
  if (queue.cause == messaging::pause_cause::slow_handler)
    return !context_.late->holds(actor);
  const auto& scope = context_.terms->scope; // Only a newer program has anything to lose.
  return scope.limits.empty() && scope.new_handlers.empty() && scope.new_sent.empty();
}

int64_t control::add_to_agenda(agenda& due, const agenda_query& asked) {
  constexpr size_t unparks_max = 64;
  const auto& queues = pauses_.queues().all();
  const auto working = static_cast<size_t>(std::ranges::count_if(
    queues, [this](const auto& one) { return can_go_on(one.first, one.second); }));
  constexpr int64_t slow_handler_check_ns = 20'000'000;
  constexpr int64_t old_leader_check_ns = 1'000'000'000;
  auto next_ns = messaging::never_ns;
  for (const auto& [actor, queue] : queues) {
    // A command may execute only one timer. Half of the room is left for due timers.
    const auto share = working != 0 && can_go_on(actor, queue)
                         ? std::min<uint64_t>(queue.end - queue.first, 1 + unparks_max / working)
                         : 0;
    for (size_t i = 0; i < share && 2 * due.commands.size() < asked.room(); ++i)
      due.add(commands::unpark, actor);
    if (queue.cause == messaging::pause_cause::slow_handler)
      next_ns = asked.now_ns + slow_handler_check_ns;
    if (queue.cause == messaging::pause_cause::upgrade && !can_go_on(actor, queue)) {
      versions_.ask_for_old_leader(); // The last handover may have failed, or been undone.
      next_ns = std::min(next_ns, asked.now_ns + old_leader_check_ns);
    }
  }
  return next_ns;
}

result<void> control::unpark(const std::string& actor, handling how) {
  constexpr uint64_t items_in_entry = 500;
  if (auto refused = context_.refusal_before_layout())
    return *std::move(refused);
  auto& queues = pauses_.queues();
  for (uint64_t position = 1; position <= items_in_entry; ++position) {
    const auto* queue = queues.find(actor);
    if (queue == nullptr || (!queue->has_work() && !queue->is_waiting()))
      break;
    const bool is_discarded = queue->is_discarding();
    const auto item = queues.front(actor);
    const bool is_live_timer = item.timer != 0 && !is_discarded;
    if (is_live_timer && position > 1) // Each timer has an entry of its own.
      break;
    queues.pop(actor);
    if (is_live_timer) {
      timers_.execute({actor, item.timer}, how);
      break;
    }
    if (!is_discarded && !mail_.execute(item.message, position, how, position > 1))
      break;
    if (is_discarded && !item.message.message.on_error.name.empty())
      mail_.conclude(item.message, {.error = "an operator has erased the receiver"});
  }
  return {};
}

} // namespace caucus::modules
