// Another part of actor_machine: paused actors and dead letters (ADR 0056).

#include "actors/json/text_sink.hpp"
#include "actors/message_state/idempotency_keys.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus {

apply_result actor_machine::apply_containment(own_command kind, std::string_view command) {
  if (kind > own_command::control_actor || kind == own_command::agenda)
    throw unreadable_command{"this program is older than a command in the log"};
  if (!layout_)
    return error{errc::rejected_by_machine,
                 is_self_persisting()
                   ? "an actor that keeps its own state (applied_index) can't be paused or erased"
                   : "the group hasn't recorded its program yet (see caucus kinds)"};
  switch (kind) {
    case own_command::fire_timer: return apply_timer(read_own<messaging::timer_id>(command));
    case own_command::expire_keys:
      messaging::idempotency_keys{messages().table()}.remove_expired(last_);
      break;
    case own_command::unpark: unpark(read_own<std::string>(command), false); break;
    case own_command::abandon: abandon(read_own<abandoned_effects>(command)); break;
    case own_command::control_actor: return apply_control(read_own<actor_control>(command));
    default: break;
  }
  return shared_bytes{};
}

result<void> actor_machine::resume_actor(const std::string& actor) {
  messages().paused().resume(actor);
  return {};
}

apply_result actor_machine::apply_control(actor_control x) {
  if (!table_.is_sharded)
    x.actor.clear();
  else if (!check_actor_name(x.actor) || !has_name(x.actor))
    return error{errc::rejected_by_machine, "the actor doesn't belong to the shard " + group_};
  switch (x.action) {
    case actor_action::pause:
      if (!pause(x.actor, messaging::pause_cause::operator_request))
        return error{errc::rejected_by_machine,
                     "a shard has at most " + std::to_string(messaging::paused_actors::actors_max)
                       + " paused actors"};
      break;
    case actor_action::resume:
      if (const auto resumed = resume_actor(x.actor); !resumed)
        return resumed.reason();
      break;
    case actor_action::erase:
      if (const auto erased = erase_actor(x.actor); !erased)
        return erased.reason();
      messages().paused().discard_parked(x.actor);
      break;
  }
  have_pauses_changed_ = true;
  announce(0);
  return shared_bytes{};
}

void actor_machine::unpark(const std::string& actor, bool is_skipped) {
  constexpr uint64_t items_in_entry = 500;
  auto& paused = messages().paused();
  has_news_for_relay_ = true;
  for (uint64_t position = 1; position <= items_in_entry; ++position) {
    const auto* queue = paused.find(actor);
    if (queue == nullptr || !queue->has_work())
      return;
    const bool is_discarded = queue->is_discarding();
    const auto item = paused.front(actor);
    const bool is_live_timer = item.timer != 0 && !is_discarded;
    if (is_live_timer && position > 1) // Each timer has an entry of its own.
      return;
    paused.pop(actor);
    if (is_live_timer) {
      if (is_skipped)
        skip_timer({actor, item.timer});
      else
        static_cast<void>(run_timer({actor, item.timer}));
      return;
    }
    if (!is_discarded)
      messages().conclude(last_, item.message,
                          is_skipped ? messaging::execution{.error = "skipped by an operator"}
                                     : execute_message(item.message, position));
    else if (!item.message.message.on_error.name.empty())
      messages().conclude(last_, item.message, {.error = "an operator has erased the receiver"});
  }
}

std::optional<error> actor_machine::refusal_of_paused(std::string_view actor) const {
  const auto* queue = messages_ ? messages_->paused().find(actor) : nullptr;
  if (queue == nullptr)
    return std::nullopt;
  // New work could keep its queue from ever ending.
  if (queue->cause == messaging::pause_cause::resumed)
    return error{errc::machine_busy,
                 "the actor is executing what was parked during its pause; try again later"};
  return error{errc::rejected_by_machine, "the actor is paused, because "
                                            + std::string{explain_pause(queue->cause)}
                                            + " (see caucus inspect and caucus resume)"};
}

bool actor_machine::pause(std::string_view actor, messaging::pause_cause cause) {
  if (!messages().paused().pause(actor, cause))
    return false;
  have_pauses_changed_ = true;
  warn("event=actor_paused actor=" + json_codec::quoted(path_of(actor)) + " reason=\""
       + std::string{explain_pause(cause)} + R"(" action="see caucus inspect, resume and erase")");
  return true;
}

void actor_machine::pause_if_flooding(effects& asked, const invocation& x) {
  if (!layout_ || !messages_ || x.is_from_outside || asked.messages().size() < 2)
    return;
  const auto is_flooding = [&](const auto& message) {
    return messages_->outgoing().is_flooded_by(message, x.actor)
           || messages_->calls().is_full_for(message);
  };
  if (std::ranges::count_if(asked.messages(), is_flooding) > 1)
    pause(x.actor, messaging::pause_cause::message_flood);
}

messaging::envelope actor_machine::to_itself(std::string_view actor,
                                             handlers::encoded_message content) const {
  const auto kind = table_.is_sharded ? kind_of(group_) : "";
  const auto name = table_.is_sharded ? std::string{actor} : group_;
  return {{kind, name, std::move(content)}, kind, name};
}

void actor_machine::abandon(const abandoned_effects& x) {
  for (const auto id : x.ids) {
    auto sent = effects_.remove(id);
    if (!sent)
      continue;
    auto letter =
      to_itself(forget_effect(id), {std::move(sent->message), std::move(sent->arguments)});
    letter.message.kind = messaging::ordinary_actor_kind;
    letter.message.name = std::move(sent->to);
    constexpr bool is_in_doubt = true; // An earlier leader may have sent it.
    messages().add_dead_letter(last_, std::move(letter), x.reason, is_in_doubt);
  }
}

bool actor_machine::resend(messaging::envelope x) {
  if (effects_.is_full())
    return false;
  const auto id = effects_.next_id();
  effects asked{last_, id + 1};
  auto& [name, arguments] = x.message.content;
  asked.asked().push_back({id,
                           effect::kind::send,
                           std::move(x.message.name),
                           {},
                           std::move(name),
                           std::move(arguments),
                           {}});
  assign_effects(asked, x.sender_name);
  take_effects(asked, x.sender_kind, x.sender_name);
  return true;
}

void actor_machine::report_dead_letter() {

  const auto id = messages_->take_new_dead_letter();
  if (id == 0 || !take_turn_to_warn(next_dead_letter_line_ns_))
    return;
  const auto letter = messages_->find_dead_letter(id);
  if (!letter)
    return;
  const auto& message = letter->content.message;
  warn("event=dead_letter id=" + std::to_string(id)
       + " to=" + json_codec::quoted(messaging::actor_path(message.kind, message.name))
       + " message=" + json_codec::quoted(message.content.name) + " reason="
       + json_codec::quoted(letter->reason) + " total=" + std::to_string(messages_->dead_letters())
       + R"( action="see caucus dead-letters")");
}

bool actor_machine::take_turn_to_warn(int64_t& next_ns) const {
  constexpr int64_t interval_ns = 10'000'000'000;
  if (last_.is_replay || last_.wall_ns < next_ns)
    return false;
  next_ns = last_.wall_ns + interval_ns;
  return true;
}

void actor_machine::warn(std::string line) const {
  if (!last_.is_replay && tells_.on_warning)
    tells_.on_warning(std::move(line));
}

} // namespace caucus
