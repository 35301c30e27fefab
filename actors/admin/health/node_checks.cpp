#include "actors/admin/health/node_checks.hpp"

#include "actors/cluster/health/readiness.hpp"
#include "actors/cluster/health/sentences.hpp"

#include <algorithm>
#include <set>

namespace caucus {

namespace {

/// Bounds the message, because all groups of a node can lose their leaders at once.
constexpr size_t groups_shown_max = 8;

} // namespace

std::string_view describe(unready_groups::lack missing) {
  using enum unready_groups::lack;
  switch (missing) {
    case start: return "isn't open yet, or couldn't be opened";
    case leader: return "has no leader";
    case majority: return "can't reach a majority of its members";
    case membership: return "doesn't have this node as a member";
    case service: return "is out of service on this node";
    case state: return "is catching up on this node, which doesn't vote yet";
    case nothing: break;
  }
  return "is ready";
}

std::string node_checks::fault_of_groups() const {
  const auto unready = node_.reports.unready.look_for_readiness(groups_shown_max);
  std::string text;
  for (const auto& [group, lack] : unready.first)
    text.append(text.empty() ? "" : "; ").append("group '" + group + "' ").append(describe(lack));
  if (unready.all > unready.first.size())
    text += "; " + std::to_string(unready.all - unready.first.size()) + " more groups aren't ready";
  auto repair = node_.reports.unready.repair_reason();
  // A node without replicas isn't ready until the catalog has told it where the groups are.
  if (const auto status = node_.catalog ? node_.catalog->status() : nullptr;
      repair.empty() && status && status->mark != 0 && !status->is_fresh()
      && node_.reports.board.size() == 0)
    repair = cluster::catalog_unread_text;
  return text + (text.empty() || repair.empty() ? "" : "; ") + repair;
}

/// A certificate problem never fails a check: the certificates of all nodes often expire together,
/// and existing connections keep working.
std::string node_checks::certificate_warning() const {
  return to_single_line(node_.security_state().warning());
}

std::vector<node_checks::check> node_checks::run_checks(probe kind) const {
  const auto health = health_();
  std::vector<check> checks{
    {"node", health.healthy ? "" : "the node has failed: " + health.reason}};
  if (kind == probe::readiness) {
    const bool stops = node_.reports.led.has_begun() || node_.context.is_stopping;
    checks.push_back({"shutdown", stops ? "the node is stopping" : ""});
    checks.push_back({"resources", health.trouble});
    const auto outdated = node_.reports.unready.outdated();
    checks.push_back({"groups", outdated.empty() ? fault_of_groups() : outdated});
    // Reported under "groups", because a program mostly waits for its groups. A caller that
    // excludes this check doesn't want to wait for the program either.
    if (checks.back().fault.empty())
      checks.back().fault = node_.reports.unready.program_reason();
  }
  for (auto& checked : checks)
    checked.fault = to_single_line(std::move(checked.fault));
  return checks;
}

node_checks::condition node_checks::describe_condition() const {
  condition summary{.state = "ready", .faults = {}};
  for (auto& checked : run_checks(probe::readiness)) {
    if (checked.fault.empty())
      continue;
    if (summary.faults.empty())
      summary.state = checked.name == "node"       ? "failed"
                      : checked.name == "shutdown" ? "stopping"
                                                   : "not_ready";
    summary.faults.push_back(std::move(checked.fault));
  }
  if (node_.room.takes_entries() && !node_.room.has_room_for_files())
    summary.faults.emplace_back("the disk has no room for snapshots or the database");
  if (auto warning = certificate_warning(); !warning.empty())
    summary.faults.push_back(std::move(warning));
  return summary;
}

http::response node_checks::answer(probe kind, std::string_view query) const {
  bool is_verbose = false;
  std::set<std::string> excluded;
  for (auto& [name, value] : http::parameters_of(query)) {
    is_verbose |= name == "verbose";
    if (name == "exclude")
      excluded.insert(std::move(value));
  }
  std::string lines;
  std::string faults;
  for (const auto& [name, fault] : run_checks(kind)) {
    const bool is_excluded = excluded.contains(std::string{name});
    const bool has_passed = is_excluded || fault.empty();
    lines.append(has_passed ? "[+]" : "[-]").append(name);
    lines += is_excluded ? " excluded: ok\n" : has_passed ? " ok\n" : " failed: " + fault + "\n";
    faults += has_passed ? "" : fault + "\n";
  }
  if (const auto warning = certificate_warning(); !warning.empty())
    lines += "[+]certificate warning: " + warning + "\n";
  const bool has_passed = faults.empty();
  lines += kind == probe::liveness ? "livez" : "readyz";
  lines += has_passed ? " check passed\n" : " check failed\n";
  return {.status = has_passed ? 200U : 503U,
          .body = is_verbose   ? lines
                  : has_passed ? "ok"
                               : faults};
}

} // namespace caucus
