#include "actors/modules/mail/mail.hpp"

#include "actors/data/data_model.hpp"
#include "actors/messaging/call_formats.hpp"
#include "actors/messaging/message_rules.hpp"
#include "actors/modules/common/causes.hpp"
#include "caucus/named_actors.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

mail::mail(machine_context& context, call_executor& calls, const versions& version, pauses& paused,
           dead_letters& letters)
  : head{{context.records, context.group}},
    context_{context},
    calls_{calls},
    versions_{version},
    pauses_{paused},
    letters_{letters} {
  letters.resend_message = [this](auto x, bool is_in_doubt) { send(std::move(x), is_in_doubt); };
}

void mail::declare(command_table& table) {
  using namespace messaging;
  table.add_key_spaces({key_spaces::incoming_stream, key_spaces::outgoing_message});
  table.add_command<delivery>(commands::deliver,
                              [this](auto x) { return deliver(std::move(x), handling::run); });
  // Otherwise the sender would have its messages executed once more.
  table.add_skip<delivery>(commands::deliver,
                           [this](const auto& x) { return deliver(x, handling::skip); });
  table.add_description<delivery>(commands::deliver, [this](const auto& x, uint64_t position) {
    return describe_delivery(x, position);
  });
  table.add_command<settlement>(commands::settle, [this](const auto& x) { return settle(x); });
  table.add_command<resolution>(commands::resolve, [this](const auto& x) { resolve(x); });
  table.add_command<hold>(commands::hold, [this](const auto& x) { return change_hold(x); });
  table.add_query<outgoing_query>(commands::outgoing, [this](const auto& cursors) {
    return is_held() ? outgoing_page{.is_held = true} : head.outgoing.read(cursors);
  });
}

void mail::declare_copies(copy_table& table) {
  using changes = std::tuple<decltype(head.holds), bool, std::string>;
  const auto take = [this]() -> std::optional<changes> {
    if (!std::exchange(has_news_for_relay_, false))
      return std::nullopt;
    return changes{head.holds, head.has_received, head.outgoing.take_changes()};
  };
  table.add_changes(heads::mail, take, [this](changes taken) {
    std::string queues;
    std::tie(head.holds, head.has_received, queues) = std::move(taken);
    head.outgoing.copy(queues);
    has_news_for_relay_ = true;
  });
}

result<void> mail::admit(const change_set& change) const {
  if (!change.call.is_from_outside)
    return {};
  for (const auto& x : change.asked.messages())
    if (outside_->is_full_for(x))
      return error{errc::machine_busy, "too many calls are waiting for '" + x.name
                                         + "'; try again later (see caucus destinations)"};
  for (const auto& x : change.asked.messages())
    if (const auto full = head.outgoing.full_queue_for(x, change.call.actor))
      return error{errc::machine_busy, "too many messages are waiting for '" + *full
                                         + "'; try again later (see caucus actors)"};
  return {};
}

uint64_t mail::cause_of(const change_set& change, size_t position) const {
  // A step's continuations have the workflow's id and the step's number.
  if (context_.draft && is_workflow(context_.program))
    return cause_from(context_.path_of(change.call.actor), change.asked.messages()[position]);
  return derive_cause(change.call.cause, position);
}

void mail::commit(change_set& change) {
  pause_if_flooding(change);
  auto& messages = change.asked.messages();
  for (size_t i = 0; i < messages.size(); ++i) {
    const auto cause = cause_of(change, i);
    send({std::move(messages[i]), context_.kind,
          std::string{context_.public_name(change.call.actor)}, false, cause});
  }
}

void mail::pause_if_flooding(const change_set& change) {
  const auto& messages = change.asked.messages();
  // The limit on open steps keeps a workflow from flooding.
  if (messages.size() < 2 || !context_.layout || change.call.is_from_outside
      || is_workflow(context_.program))
    return;
  const auto is_flooding = [&](const auto& x) {
    return head.outgoing.is_flooded_by(x, change.call.actor) || outside_->is_full_for(x);
  };
  if (std::ranges::count_if(messages, is_flooding) > 1)
    pauses_.pause(change.call.actor, messaging::pause_cause::message_flood);
}

void mail::send(messaging::envelope x, bool is_in_doubt) {
  has_news_for_relay_ = true;
  if (messaging::is_outside_call(x.message))
    return outside_->add(std::move(x), is_in_doubt);
  x.is_unreadable = false;
  if (auto objection = messaging::objection_to(x.message); !objection.empty())
    conclude(std::move(x), {.error = std::move(objection)});
  else
    head.outgoing.push(context_.now, std::move(x));
}

void mail::conclude(messaging::envelope x, const execution& outcome) {
  if (outcome.is_deferred)
    return;
  if (is_step(x)
      && x.message.on_result.arguments.size() + outcome.result.size() > actor_message_bytes_max)
    return conclude(std::move(x),
                    {.error = messaging::doubt_mark
                              + std::string{"it was executed, but its result is too large"}});
  auto& answer = outcome.error ? x.message.on_error : x.message.on_result;
  if (answer.name.empty()) {
    if (outcome.error)
      letters_.add(std::move(x), *outcome.error, false);
    return;
  }
  answer.arguments += outcome.error
                        ? messaging::encode(outcome.error->substr(0, messaging::reason_bytes_max))
                        : outcome.result;
  send({{std::move(x.sender_kind), std::move(x.sender_name), std::move(answer)},
        std::move(x.message.kind),
        std::move(x.message.name),
        false,
        derive_cause(x.cause, answer_detail)});
}

void mail::on_restore() {
  allow_lanes();
  has_news_for_relay_ = true;
}

void mail::publish(actor_gauge& gauge) {
  constexpr auto relaxed = std::memory_order_relaxed;
  const auto& outgoing = head.outgoing;
  gauge.undelivered.store(outgoing.size(), relaxed);
  gauge.oldest_sent_ns.store(outgoing.oldest_sent_ns(), relaxed);
  gauge.is_held.store(is_held(), relaxed);
  gauge.is_delivering.store(context_.shard || head.has_received || outgoing.has_routes(), relaxed);
  if (!std::exchange(has_news_for_relay_, false))
    return;
  const auto sender = outgoing.has_full_queue() ? outgoing.find_backlogged_sender() : "";
  gauge.set_backlogged(!outgoing.has_full_queue() ? ""
                       : sender.empty()           ? context_.group
                                                  : context_.path_of(sender));
  const auto& tell_relay = context_.listener.services->on_messages;
  if (outgoing.size() != 0 && tell_relay && !gauge.is_relay_told.exchange(true))
    tell_relay(context_.gauge);
}

void mail::describe_actor(std::string_view actor, nlohmann::json& page) const {
  std::map<std::string, uint64_t> undelivered;
  if (!head.outgoing.count_of(actor, undelivered))
    page["is_complete"] = false;
  auto& listed = page["undelivered"] = nlohmann::json::array();
  for (const auto& [destination, count] : undelivered)
    listed.push_back({{"to", destination}, {"count", count}});
}

} // namespace caucus::modules
