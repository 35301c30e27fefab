// Turns the risks of stopping a node or a zone into the verdict of `GET /v1/may-stop`.

#include "actors/cluster/health/stop_advice.hpp"

#include "actors/cluster/health/sentences.hpp"
#include "base/generation.hpp"

#include <algorithm>
#include <array>

namespace caucus {

namespace {

std::string name_stopping(const stop_request& request) {
  return request.zone.empty() ? format_nodes({request.node}) : "the zone " + request.zone;
}

std::string describe_wait_for(const stop_risk& risk) {
  if (risk.nodes.empty())
    return " would lose its majority until it has all its replicas";
  return " would lose its majority until " + format_nodes(risk.nodes)
         + (risk.nodes.size() == 1 ? " has" : " have") + " caught up";
}

std::string describe_risk(const stop_request& request, const stop_risk& risk) {
  using enum stop_risk::kind;
  const auto node = name_stopping(request);
  const auto group = risk.group == directory_name ? "the cluster's catalog"
                                                  : "group '" + to_short_line(risk.group) + "'";
  const auto others = risk.nodes.empty() ? std::string{"another node"} : format_nodes(risk.nodes);
  switch (risk.cause) {
    case unchecked:
      return others + (risk.nodes.size() > 1 ? " are" : " is")
             + " still checking the database for damage; wait a moment";
    case behind: return group + describe_wait_for(risk);
    case silent: return group + " would lose its majority: " + risk.reason;
    case leaderless: return group + " has no leader, and may need " + node + " to elect one";
    case unreported: return others + " can't tell how the groups are: " + risk.reason;
    case full: return others + " takes no entries, because its disk is full; make room there first";
    case stopping: return others + " is stopping; wait until it is back";
    case tls:
      return node + " couldn't connect to " + others + " again: "
             + (risk.reason.empty() ? "its certificate has expired" : to_single_line(risk.reason));
    case few_voters:
      if (!request.zone.empty())
        return group
               + (risk.voters == 1
                    ? " has its only voter"
                    : " has too many of its " + std::to_string(risk.voters) + " voters")
               + " in " + node + " (see caucus balance)";
      return risk.voters == 1
               ? node + " is the only voter of " + group
               : group + " needs all of its " + std::to_string(risk.voters) + " voters";
    case reserved:
      return others + (risk.nodes.size() > 1 ? " have" : " has")
             + " reserved a stop; wait until it is back";
    case only_state: return "only " + node + " has the state of " + group;
    case rest_of_lost:
      return group + " is lost, and " + node
             + " has a part of what is left; recover, restore or delete the group first";
    case other_history:
      return node + " has another history of " + group
             + ", which no other node has; keep a copy of its data directory (see caucus why)";
    case none: break;
  }
  return group + " is safe";
}

std::string describe_approval(const stop_request& request, uint64_t groups) {
  if (!request.zone.empty())
    return "yes: all groups keep their majority without " + name_stopping(request) + ".";
  if (request.has_failed)
    return "yes: " + format_nodes({request.node})
           + " has failed, and no group counts on it any more. It can't tell how the other nodes "
             "are, so keep its data directory.";
  if (groups == 0)
    return "yes: " + format_nodes({request.node}) + " votes in no group.";
  std::string text = groups == 1 ? "yes: the group in which it votes keeps its majority"
                                 : "yes: all " + std::to_string(groups)
                                     + " groups in which it votes keep their majority";
  if (request.led > 0)
    text += ". Before it stops, it hands over "
            + (groups == 1 ? "the lead" : "the " + std::to_string(request.led) + " that it leads");
  return text + ".";
}

} // namespace

stop_advice advise_on_stop(const stop_request& request, const stop_risks& found) {
  if (!request.has_usable_certificate)
    return {.explanation = "no: " + format_nodes({request.node})
                           + " might not come back: " + request.certificate_warning + "."};
  if (found.at_risk == 0)
    return {.may_stop = true,
            .explanation = describe_approval(request, found.groups)
                           + (request.certificate_warning.empty()
                                ? ""
                                : " Warning: " + request.certificate_warning + ".")};
  using enum stop_risk::kind;
  auto text = "no: " + describe_risk(request, found.worst);
  const bool is_about_node =
    std::ranges::contains(std::array{unchecked, full, stopping, reserved, tls}, found.worst.cause);
  if (const auto more = found.at_risk - 1; more > 0 && !is_about_node)
    text += more == 1 ? "; 1 more group isn't safe either"
                      : "; " + std::to_string(more) + " more groups aren't safe either";
  return {.explanation = text + ".", .is_final = found.worst.cause == few_voters};
}

} // namespace caucus
