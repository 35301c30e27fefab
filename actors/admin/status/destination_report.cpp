#include "actors/admin/status/destination_report.hpp"

#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/outside/destination.hpp"

namespace caucus {

destination_report destination_report::of(const node_view& node) {
  destination_report report;
  const auto configured =
    node.context.network ? node.context.network->destinations() : outside::destination_map{};
  const auto gauges = node.reports.actors->all();
  const bool has_held_groups =
    std::ranges::any_of(gauges, [](const auto& x) { return x->are_calls_held.load(); });
  for (const auto& [name, settings] : configured)
    report.add(name, {.is_disabled = settings->is_disabled, .has_held_groups = has_held_groups});
  if (const auto all = node.catalog != nullptr ? node.catalog->all() : nullptr)
    for (const auto& name : all->paused_destinations)
      report.add(name, {.is_paused = true});
  for (const auto& gauge : gauges) {
    const auto replica = gauge->has_calls ? node.reports.board.find(gauge->group) : nullptr;
    if (!replica || replica->leader != node.options.id.value())
      continue;
    for (const auto& [name, calls] : gauge->calls())
      report.add(name, {.waiting = calls.waiting,
                        .running = calls.running,
                        .failing = calls.failing,
                        .held = gauge->are_calls_held ? calls.waiting : 0,
                        .unconfigured = configured.contains(name) ? 0 : calls.waiting,
                        .has_held_groups = gauge->are_calls_held,
                        .last_failure = calls.last_failure});
  }
  return report;
}

void destination_report::add(const std::string& name, const figures& more) {
  constexpr size_t names_max = 400; // Handlers can make up any number.
  auto& sum = by_name[by_name.size() < names_max || by_name.contains(name) ? name : "(others)"];
  sum.waiting += more.waiting;
  sum.running += more.running;
  sum.failing += more.failing;
  sum.held += more.held;
  sum.unconfigured += more.unconfigured;
  sum.is_paused = sum.is_paused || more.is_paused;
  sum.is_disabled = sum.is_disabled || more.is_disabled;
  sum.has_held_groups = sum.has_held_groups || more.has_held_groups;
  if (!more.last_failure.empty())
    sum.last_failure = more.last_failure;
}

void destination_report::add_warnings(std::vector<std::string>& warnings) const {
  const auto warn = [&](auto figures::*member, const char* cause) {
    if (std::ranges::any_of(by_name, [&](const auto& x) { return x.second.*member != 0; }))
      warnings.push_back(std::string{cause} + " (see caucus destinations)");
  };
  warn(&figures::has_held_groups,
       "outside calls are held after a restore, a recovery or a start from a copy");
  warn(&figures::unconfigured,
       "outside calls wait for a destination that the destinations-file lacks");
  warn(&figures::is_paused, "a destination is paused");
  warn(&figures::failing, "outside calls are failing");
}

} // namespace caucus
