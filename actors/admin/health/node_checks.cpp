#include "actors/admin/health/node_checks.hpp"

#include "actors/admin/health/sentences.hpp"
#include "actors/cluster/catalog_copy.hpp"

#include <algorithm>
#include <set>

namespace caucus {

namespace {

/// All groups of a node may have lost their leader.
constexpr size_t groups_shown_max = 8;

} // namespace

std::string_view describe(unready_groups::lack x) {
  using enum unready_groups::lack;
  switch (x) {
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
  const auto unready = node_.unready.look(groups_shown_max);
  std::string told;
  for (const auto& [group, lack] : unready.first)
    told.append(told.empty() ? "" : "; ").append("group '" + group + "' ").append(describe(lack));
  if (unready.all > unready.first.size())
    told += "; " + std::to_string(unready.all - unready.first.size()) + " more groups aren't ready";
  // A new or wiped node learns from the catalog which groups it should have, and where all are.
  if (const auto status = node_.catalog ? node_.catalog->status() : nullptr;
      status && status->mark != 0 && !status->is_fresh() && node_.board.size() == 0)
    told +=
      std::string{told.empty() ? "" : "; "} + "this node hasn't read the cluster's catalog yet";
  return told;
}

/// Never a failed check: certificates often end together, and existing connections go on.
std::string node_checks::certificate_warning() const {
  const auto certificate = node_.links ? node_.links->certificate_state() : std::nullopt;
  return certificate ? in_one_line(certificate->warning()) : "";
}

std::vector<node_checks::check> node_checks::look(question asked) const {
  const auto health = health_();
  std::vector<check> all{{"node", health.healthy ? "" : "the node has failed: " + health.reason}};
  if (asked == question::is_ready) {
    const bool stops = node_.led.has_begun() || node_.is_stopping;
    all.push_back({"shutdown", stops ? "the node is stopping" : ""});
    all.push_back({"resources", health.trouble});
    const auto outdated = node_.unready.outdated();
    all.push_back({"groups", outdated.empty() ? fault_of_groups() : outdated});
    // A program mostly waits for its groups, and who excludes those doesn't want to wait.
    if (all.back().fault.empty())
      all.back().fault = node_.unready.program_reason();
  }
  for (auto& x : all)
    x.fault = in_one_line(std::move(x.fault));
  return all;
}

node_checks::condition node_checks::describe_condition() const {
  condition told{.state = "ready", .faults = {}};
  for (auto& x : look(question::is_ready)) {
    if (x.fault.empty())
      continue;
    if (told.faults.empty())
      told.state = x.name == "node" ? "failed" : x.name == "shutdown" ? "stopping" : "not_ready";
    told.faults.push_back(std::move(x.fault));
  }
  if (auto warning = certificate_warning(); !warning.empty())
    told.faults.push_back(std::move(warning));
  return told;
}

http::response node_checks::answer(question asked, std::string_view query) const {
  bool is_verbose = false;
  std::set<std::string> excluded;
  for (auto& [name, value] : http::parameters_of(query)) {
    is_verbose |= name == "verbose";
    if (name == "exclude")
      excluded.insert(std::move(value));
  }
  std::string lines;
  std::string faults;
  for (const auto& [name, fault] : look(asked)) {
    const bool is_excluded = excluded.contains(std::string{name});
    const bool is_well = is_excluded || fault.empty();
    lines.append(is_well ? "[+]" : "[-]").append(name);
    lines += is_excluded ? " excluded: ok\n" : is_well ? " ok\n" : " failed: " + fault + "\n";
    faults += is_well ? "" : fault + "\n";
  }
  if (const auto warning = certificate_warning(); !warning.empty())
    lines += "[+]certificate warning: " + warning + "\n";
  const bool is_well = faults.empty();
  lines += asked == question::lives ? "livez" : "readyz";
  lines += is_well ? " check passed\n" : " check failed\n";
  return {.status = is_well ? 200U : 503U, .body = is_verbose ? lines : is_well ? "ok" : faults};
}

} // namespace caucus
