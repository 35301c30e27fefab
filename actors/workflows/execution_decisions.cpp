// Another part of execution: from what the function has asked for to an entry of the log.

#include "actors/messaging/message_rules.hpp"
#include "actors/modules/common/hashing_sink.hpp"
#include "actors/workers/thrown.hpp"
#include "actors/workflows/execution.hpp"
#include "base/feature_level.hpp"

namespace caucus::workflows {

namespace {

constexpr size_t decided_events_max = 500;
constexpr size_t decided_bytes_enough = size_t{64} << 10;

/// Why a step can't be sent; empty if it can.
std::string objection_to_step(const step_record& record) {
  const auto bytes = record.message.content.arguments.size();
  if (bytes > payload_bytes_max)
    return describe_oversize("the step", bytes);
  return is_call(record.type) ? messaging::objection_to(record.message) : "";
}

} // namespace

std::string execution::default_key(const step_state& request) const {
  auto id = self_.id;
  if (has_repeatable_id_)
    id ^= hash_of_bytes(messaging::encode(request.message.name, *request.request, request.values));
  return std::to_string(id) + "-" + std::to_string(records::checksum_of(self_.name)) + "-"
         + std::to_string(request.number);
}

std::vector<event> execution::record(const event& wanted, const decision_terms& terms) const {
  const auto* limits = &terms.scope->limits;
  std::vector events{wanted};
  const auto require_lossless = [limits](const classes::value_list& types,
                                         const std::string& values, const std::string& what) {
    if (!limits->empty()
        && convert(types, lowered(types, values, limits), nullptr)
             != convert(types, values, nullptr))
      throw std::runtime_error{
        what + " has a new field, and waits until all nodes run this program (see caucus kinds)"};
  };
  if (wanted.type == event_type::completed) {
    require_lossless(code_.run().result, result_, "its result");
    events.front().payload = lowered(code_.run().result, result_, limits);
  }
  if (wanted.type != event_type::began)
    return events;
  const auto& step = open_.at(wanted.step);
  events.front().label = step->label;
  if (is_call(step->type)
      && terms.scope->new_sent.contains(handlers::hash_of(step->message.content.name)))
    throw std::runtime_error{
      step->describe() + " is new, and waits until all nodes run this program (see caucus kinds)"};
  require_lossless(step->types, step->values, step->describe());
  const bool has_additions = terms.level_in_force >= feature_level::release_0_4;
  if (step->request && step->request->addition && !has_additions)
    throw std::runtime_error{step->describe() + " needs "
                             + feature_level::describe(feature_level::release_0_4)
                             + "; then use --resume"};
  auto made = step->to_record(limits, step->request ? default_key(*step) : "", has_additions);
  made.has_undo = step->has_undo;
  const bool awaits_itself = made.type == step_type::child && made.message.kind == code_.kind->name
                             && made.message.name == self_.name;
  if (const auto objection =
        awaits_itself ? "a workflow can't wait for itself" : objection_to_step(made);
      !objection.empty()) {
    made.message = {};
    events.push_back(
      {event_type::failed, step->number, {}, encode_failure({"invalid_step", objection})});
  } else if (!is_needed(step)) {
    made.due_ns = messaging::never_ns;
    events.push_back({event_type::withdrawn, step->number});
  }
  events.front().payload = messaging::encode(made);
  return events;
}

void execution::fill(decision& made, const decision_terms& terms) const {
  size_t bytes = 0;
  const auto add = [&](std::vector<event> events) {
    for (const auto& x : events)
      bytes += x.bytes();
    if (made.events.empty() && bytes > terms.bytes_max)
      throw std::runtime_error{describe(events.front()) + " is too large for proposal-bytes-max"};
    made.has_more = !made.events.empty()
                    && (bytes > std::min(terms.bytes_max, decided_bytes_enough)
                        || made.events.size() >= decided_events_max);
    if (!made.has_more)
      std::ranges::move(events, std::back_inserter(made.events));
    return !made.has_more;
  };
  for (auto open = open_.begin(); open != open_.end() && open->first <= recorded_steps_; ++open) {
    if (is_needed(open->second))
      continue;
    const event withdrawal{event_type::withdrawn, open->first};
    if (!add({withdrawal}))
      return;
  }
  for (const auto& wanted : pending_)
    if (!add(record(wanted, terms)))
      return;
}

decision execution::decide(const decision_terms& terms) const {
  decision made{.id = self_.id,
                .events_read = events_read_,
                .pause = pause_,
                .retention_ns = std::max(code_.retention.count(), terms.retention_min_ns)};
  try {
    if (!pause_.is_on())
      fill(made, terms);
  } catch (...) { // Also from the constructors of the program's types.
    made.events.clear();
    made.pause = {pause_cause::code, shortened(describe_thrown())};
  }
  return made;
}

} // namespace caucus::workflows
