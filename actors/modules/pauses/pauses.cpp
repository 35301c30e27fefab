#include "actors/modules/pauses/pauses.hpp"

#include "actors/json/text_sink.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

void pauses::declare_copies(copy_table& table) {
  table.add_changes(
    heads::pauses, [this] { return queues_.take_changes(); },
    [this](auto changes) {
      queues_.copy(std::move(changes));
      has_changed_ = true;
    });
}

void pauses::wait(std::string_view actor, const call_deferred& why,
                  const messaging::parked_item& item) {
  using messaging::pause_cause;
  queues_.park_first(
    actor, why.cause == wait_cause::upgrade ? pause_cause::upgrade : pause_cause::slow_handler,
    item);
  context_.announce(0);
}

std::optional<error> pauses::refusal_if_full() const {
  constexpr size_t waiting_actors_max = 10'000;
  if (queues_.all().size() < waiting_actors_max)
    return std::nullopt;
  return error{errc::machine_busy, "too many actors are waiting for an upgrade (see caucus kinds)"};
}

bool pauses::pause(std::string_view actor, messaging::pause_cause cause) {
  if (!queues_.pause(actor, cause))
    return false;
  has_changed_ = true;
  context_.warn("event=actor_paused actor=" + json_codec::quoted(context_.path_of(actor))
                + " reason=\"" + std::string{explain_pause(cause)}
                + R"(" action="see caucus inspect, resume and erase")");
  return true;
}

void pauses::resume(std::string_view actor) {
  queues_.resume(actor);
  has_changed_ = true;
}

std::optional<error> pauses::refusal_for(std::string_view actor) const {
  const auto* queue = queues_.find(actor);
  if (queue == nullptr)
    return std::nullopt;
  if (queue->is_waiting())
    return context_.deferral_of(actor, explain_pause(queue->cause));
  // New work could keep its queue from ever ending.
  if (queue->cause == messaging::pause_cause::resumed)
    return error{errc::machine_busy,
                 "the actor is executing what was parked during its pause; try again later"};
  return error{errc::rejected_by_machine, "the actor is paused, because "
                                            + std::string{explain_pause(queue->cause)}
                                            + " (see caucus inspect and caucus resume)"};
}

void pauses::publish(actor_gauge& gauge) {
  if (!std::exchange(has_changed_, false))
    return;
  std::vector<std::string> names;
  for (const auto& [actor, queue] : queues_.all())
    if (queue.cause != messaging::pause_cause::resumed)
      names.push_back(context_.shard ? context_.path_of(actor)
                                     : upgrades::own_actor_key(context_.group));
  gauge.set_paused(std::move(names));
}

void pauses::describe_actor(std::string_view actor, nlohmann::json& page) const {
  const auto* found = queues_.find(actor);
  const auto queue = found != nullptr ? *found : messaging::paused_actors::actor_queue{};
  page["is_paused"] = queue.cause != messaging::pause_cause::resumed;
  page["pause_reason"] = explain_pause(queue.cause);
  page["parked"] = queue.end - queue.first;
}

} // namespace caucus::modules
