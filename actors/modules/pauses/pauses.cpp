#include "actors/modules/pauses/pauses.hpp"

#include "actors/json/text_sink.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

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
