#include "actors/modules/pauses/paused_actors.hpp"

namespace caucus::messaging {

namespace {

std::string parked_key(std::string_view actor, uint64_t position) {
  return with_number(actor_prefix(key_spaces::parked_item, actor), position);
}

} // namespace

std::string_view explain_pause(pause_cause cause) {
  switch (cause) {
    case pause_cause::operator_request: return "an operator has paused it";
    case pause_cause::message_flood: return "it multiplies messages faster than they are delivered";
    case pause_cause::timer_flood: return "its timers multiply";
    case pause_cause::slow_handler: return "one of its handlers is taking a long time";
    case pause_cause::upgrade:
      return "a call needs the new version of the program (see caucus kinds)";
    case pause_cause::resumed: break;
  }
  return "";
}

bool paused_actors::pause(std::string_view actor, pause_cause cause) {
  const auto is_paused = [](const auto& x) { return !x.second.is_waiting(); };
  if (queues_.size() >= actors_max && !queues_.contains(actor)
      && std::cmp_greater_equal(std::ranges::count_if(queues_, is_paused), actors_max))
    return false;
  changed_.add(actor);
  queues_[std::string{actor}].cause = cause;
  return true;
}

void paused_actors::resume(std::string_view actor) {
  changed_.add(actor);
  if (const auto found = queues_.find(actor); found != queues_.end()) {
    found->second.cause = pause_cause::resumed;
    forget_if_done(found);
  }
}

void paused_actors::discard_parked(std::string_view actor) {
  changed_.add(actor);
  if (const auto found = queues_.find(actor); found != queues_.end())
    found->second.discard_end = found->second.end;
}

void paused_actors::park(std::string_view actor, const parked_item& item) {
  changed_.add(actor);
  table_.replace(parked_key(actor, queues_.find(actor)->second.end++), {}, encode(item));
}

void paused_actors::park_first(std::string_view actor, pause_cause cause, const parked_item& item) {
  changed_.add(actor);
  auto& queue = queues_[std::string{actor}];
  queue.cause = cause;
  table_.replace(parked_key(actor, queue.first == 0 ? queue.end++ : --queue.first), {},
                 encode(item));
}

parked_item paused_actors::front(std::string_view actor) const {
  return decode<parked_item>(
    table_.find(parked_key(actor, queues_.find(actor)->second.first)).value());
}

void paused_actors::pop(std::string_view actor) {
  changed_.add(actor);
  const auto found = queues_.find(actor);
  const auto key = parked_key(actor, found->second.first++);
  table_.replace(key, table_.find(key), {});
  forget_if_done(found);
}

void paused_actors::forget_if_done(queue_map::iterator which) {
  const auto& queue = which->second;
  if ((queue.cause == pause_cause::resumed || queue.is_waiting()) && queue.first == queue.end)
    queues_.erase(which);
}

} // namespace caucus::messaging
