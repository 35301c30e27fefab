// Another part of service: this node's share in `caucus skip` (ADR 0059).

#include "actors/cluster/service.hpp"
#include "actors/skips/skip_registry.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

skips::replica_report service::report_execution(const std::string& group) const {
  const auto facts = context_.reports.replicas.find(group);
  const auto record =
    facts ? context_.storage.skips->find(hash_group(group, facts->generation).value()) : nullptr;
  if (!facts || !record)
    return {};
  auto report = record->report();
  report.configuration = facts->configuration;
  if (facts->members)
    for (const auto id : facts->members->members())
      report.members.insert(id.value());
  if (const auto& fault = facts->get_troubles().fault; fault.code == errc::machine_failed) {
    report.problem = fault.text;
    report.needs_restart = !is_placed(facts->generation);
  } else if (report.stopped_in && context_.reports.replicas.stuck().contains(group)) {
    report.problem = "the handler hasn't returned";
    report.needs_restart = true;
  } else {
    report.stopped_in = {};
  }
  return report;
}

result<void> service::take_skip_step(const std::string& group, skips::skip_step asked,
                                     const skips::handler_call& call) const {
  using enum skips::skip_step;
  const auto facts = context_.reports.replicas.find(group);
  const auto id = hash_group(group, facts ? facts->generation : 0).value();
  if (auto taken = context_.storage.skips->take_step(id, asked, call); !taken)
    return taken;
  const auto* word = asked == promise ? "promised" : asked == decide ? "decided" : "released";
  context_.node.log().warning("group=" + group + " event=call_skip step=" + word
                              + " entry=" + std::to_string(call.index)
                              + " position=" + std::to_string(call.position));
  if (asked != promise)
    caf::anon_send(context_.replicas, replica_failed{group, true});
  return {};
}

} // namespace caucus::cluster
