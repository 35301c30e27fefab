#include "actors/skips/skip_rule.hpp"

#include <algorithm>

namespace caucus::skips {

namespace {

/// A replica with a new or copied directory may not know the call in which it has stopped.
bool may_have_stopped_in(const replica_report& x, const handler_call& call) {
  return x.stopped_in ? x.stopped_in == call
                      : !x.problem.empty() && x.finished < call.index && !x.decided.contains(call);
}

std::set<handler_call> calls_in_question(const replica_reports& reports) {
  std::set<handler_call> calls;
  for (const auto& [node, x] : reports) {
    calls.insert(x.promised.begin(), x.promised.end());
    if (x.stopped_in)
      calls.insert(x.stopped_in);
    for (const auto& call : x.decided)
      if (std::ranges::any_of(
            reports, [&](const auto& other) { return may_have_stopped_in(other.second, call); }))
        calls.insert(call);
  }
  return calls;
}

/// The requests for the replicas that have missed a decision.
std::vector<skip_plan::request> spread_decision(const replica_reports& reports,
                                                const handler_call& call) {
  std::vector<skip_plan::request> requests;
  for (const auto& [node, x] : reports)
    if (!x.decided.contains(call) && (x.promised.contains(call) || may_have_stopped_in(x, call)))
      requests.push_back({node, skip_step::decide, call});
  return requests;
}

/// Why somebody may have seen the entry's outcome; empty if nobody has.
std::string find_doubt(const replica_reports& reports, const replica_report& newest,
                       const handler_call& call) {
  const auto entry = "entry " + std::to_string(call.index);
  for (const auto& [node, x] : reports)
    if (x.finished >= call.index && !x.promised.contains(call))
      return "node " + std::to_string(node) + " has executed " + entry;
  for (const auto node : newest.members)
    if (const auto& x = reports.at(node);
        !x.promised.contains(call) && (x.unknown_until >= call.index || x.since_ns >= call.time_ns))
      return "node " + std::to_string(node) + " can't know whether it has executed " + entry
             + " (as after an upgrade or a restart of its machine, or with a new disk)";
  if (newest.configuration > call.index || newest.members.empty())
    return "the members have changed since " + entry;
  return {};
}

skip_plan refuse_and_release(const replica_reports& reports, const handler_call& call,
                             std::string refusal) {
  skip_plan plan{call, std::move(refusal)};
  for (const auto& [node, x] : reports)
    for (const auto& promised : x.promised)
      plan.requests.push_back({node, skip_step::release, promised});
  return plan;
}

} // namespace

skip_plan plan_skip(const replica_reports& reports) {
  const auto calls = calls_in_question(reports);
  if (calls.empty())
    return {.refusal = "no replica has stopped in a handler, or the entry was executed before and "
                       "may have been acknowledged"};
  for (const auto& call : calls)
    if (std::ranges::any_of(reports,
                            [&](const auto& x) { return x.second.decided.contains(call); }))
      return {call, {}, spread_decision(reports, call)};
  const auto& call = *calls.begin();
  const auto& newest = std::ranges::max_element(reports, {}, [](const auto& x) {
                         return std::pair{x.second.configuration, x.second.members.size()};
                       })->second;
  for (const auto node : newest.members)
    if (!reports.contains(node)) // It may know of a decision, so the promises stay.
      return {call, "node " + std::to_string(node)
                      + " hasn't reported, and may have executed entry "
                      + std::to_string(call.index)};
  if (const auto doubt = find_doubt(reports, newest, call); !doubt.empty())
    return refuse_and_release(
      reports, call,
      doubt + ", so the command may have been acknowledged; start a corrected program");
  if (calls.size() > 1)
    return refuse_and_release(
      reports, call, "the replicas have stopped at different messages; start a corrected program");
  skip_plan plan{call};
  for (const auto step : {skip_step::promise, skip_step::decide})
    for (const auto node : newest.members)
      plan.requests.push_back({node, step, call});
  return plan;
}

} // namespace caucus::skips
