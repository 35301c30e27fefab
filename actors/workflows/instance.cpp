#include "actors/workflows/instance.hpp"

#include "actors/call/written_error.hpp"
#include "actors/shards/workflow_orders.hpp"

namespace caucus::workflows {

void open_step::define(fields<open_step>& all) {
  all.name("caucus::workflow_step");
  all.field<&open_step::number>("number");
  all.field<&open_step::type>("type");
  all.field<&open_step::began_event>("began_event");
  all.field<&open_step::timer>("timer");
  all.field<&open_step::unknown_event>("unknown_event");
  all.field<&open_step::was_unknown>("was_unknown");
  all.field<&open_step::child>("child");
}

void instance::define(kind<instance>& all) {
  all.name("caucus::workflow").stored_as("caucus::workflow");
  all.field<&instance::status>("status");
  all.field<&instance::queued_at>("queued_at");
  all.field<&instance::pause>("pause");
  all.field<&instance::phase>("phase");
  all.field<&instance::id>("id");
  all.field<&instance::version>("version");
  all.field<&instance::starter>("starter");
  all.field<&instance::user>("user");
  all.field<&instance::parent>("parent");
  all.field<&instance::journal>("journal");
  all.field<&instance::journal_bytes>("journal_bytes");
  all.field<&instance::signals>("signals");
  all.field<&instance::revision>("revision");
  all.field<&instance::replaced_event>("replaced_event");
  all.field<&instance::inputs_end>("inputs_end");
  all.field<&instance::must_read>("must_read");
  all.field<&instance::needs_decision>("needs_decision");
  all.field<&instance::open_steps>("open_steps");
  all.field<&instance::waiters>("waiters");
  all.field<&instance::outcome_event>("outcome_event");
  all.field<&instance::failed_compensations>("failed_compensations");
  all.field<&instance::is_cancel_requested>("is_cancel_requested");
  all.field<&instance::retention_ns>("retention_ns");
  all.index<&instance::known_starter>("starter"); // `search_by_starter` takes the first one.
  all.index<&instance::status_name>("status");
}

const open_step* instance::find_unknown_step() const {
  const auto found =
    std::ranges::find_if(open_steps, [](const open_step& x) { return x.unknown_event != 0; });
  return found != open_steps.end() ? &*found : nullptr;
}

std::string instance::status_name() const {
  static_assert(statuses.size() == static_cast<size_t>(status_code::compensation_failed) + 1);
  return std::string{statuses.at(static_cast<size_t>(status))};
}

std::optional<std::string> instance::known_starter() const {
  return starter.empty() ? std::nullopt : std::optional{starter};
}

std::string instance::pause_reason() const {
  const auto* unknown = find_unknown_step();
  return unknown == nullptr ? pause.reason
                            : describe_step(unknown->number, journal.at(unknown->began_event).label)
                                + ": " + journal.at(unknown->unknown_event).label;
}

reply<std::string> instance::result() const {
  if (failed_compensations != 0)
    return refusal{compensation_failed_code,
                   "the workflow hasn't completed, and not all of its steps could be undone", 409};
  const auto outcome = journal.at(outcome_event);
  if (outcome.type == event_type::completed)
    return outcome.payload;
  const auto failure = decode_failure(outcome.payload);
  // A step's refusal must not say that this workflow is unfinished, missing or somebody else's.
  if (failure.code == unfinished_code || failure.code == not_found_code
      || failure.code == name_taken_code)
    return refusal{"step_" + (failure.code == unfinished_code ? "unfinished" : failure.code),
                   "the workflow has failed with this refusal: " + failure.message, 422};
  return refusal{failure.code, failure.message, failure.status};
}

summary summary::of(const std::optional<std::string>& stored) {
  summary found;
  uint32_t type_version = 0;
  if (stored)
    classes::reader{*stored}(type_version, found.status.emplace(), found.queued_at, found.pause);
  return found;
}

} // namespace caucus::workflows
