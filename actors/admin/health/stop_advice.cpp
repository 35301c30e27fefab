// What people are told who want to stop a node.

#include "actors/admin/health/sentences.hpp"
#include "actors/admin/health/stop_risk.hpp"
#include "base/generation.hpp"

#include <algorithm>

namespace caucus {

namespace {

std::string name_stopping(const stop_question& x) {
  return x.zone.empty() ? name_nodes({x.node}) : "the zone " + x.zone;
}

std::string describe_wait_for(const stop_risk& x) {
  return " would lose its majority until " + name_nodes(x.nodes)
         + (x.nodes.size() == 1 ? " has" : " have") + " caught up"
         + (x.wait_ms > 0 ? ", about " + how_long(x.wait_ms) : "");
}

std::string describe_silence(const stop_risk& x, const stop_question& asked) {
  voter_states known;
  for (const auto id : x.nodes) {
    const auto found = asked.peers.find(id);
    known[id] = found == asked.peers.end() || found->second.trouble == voter_trouble::none
                  ? voter_state{.trouble = voter_trouble::unheard}
                  : found->second;
  }
  return " would lose its majority: " + describe_troubles(known, x.nodes, asked.now_ms);
}

std::string describe_risk(const stop_question& asked, const stop_risk& x) {
  using enum stop_risk::kind;
  const auto node = name_stopping(asked);
  const auto group =
    x.group == directory_name ? "the cluster's catalog" : "group '" + in_short(x.group) + "'";
  const auto others = x.nodes.empty() ? std::string{"another node"} : name_nodes(x.nodes);
  switch (x.what) {
    case behind: return group + describe_wait_for(x);
    case silent: return group + describe_silence(x, asked);
    case leaderless: return group + " has no leader, and may need " + node + " to elect one";
    case untold:
      return others
             + (x.group.empty() ? " doesn't tell how its groups are"
                                : " leads " + group + " and doesn't tell how it is")
             + (x.reason.empty() ? "" : ": " + in_short(x.reason));
    case full: return others + " takes no entries, because its disk is full; make room there first";
    case stopping: return others + " is stopping; wait until it is back";
    case tls:
      return node + " couldn't connect to " + others + " again: "
             + (x.reason.empty() ? "its certificate has expired" : in_one_line(x.reason));
    case few_voters:
      if (!asked.zone.empty())
        return group
               + (x.voters == 1 ? " has its only voter"
                                : " has too many of its " + std::to_string(x.voters) + " voters")
               + " in " + node + " (see caucus balance)";
      return x.voters == 1 ? node + " is the only voter of " + group
                           : group + " needs all of its " + std::to_string(x.voters) + " voters";
    case none: break;
  }
  return group + " is safe";
}

std::string agree(const stop_question& x, uint64_t groups) {
  if (!x.zone.empty())
    return "yes: all groups keep their majority without " + name_stopping(x) + ".";
  if (groups == 0)
    return "yes: " + name_nodes({x.node}) + " votes in no group.";
  std::string why = groups == 1 ? "yes: the group in which it votes keeps its majority"
                                : "yes: all " + std::to_string(groups)
                                    + " groups in which it votes keep their majority";
  if (x.led > 0)
    why += ". Before it stops, it hands over "
           + (groups == 1 ? "the lead" : "the " + std::to_string(x.led) + " that it leads");
  return why + ".";
}

} // namespace

stop_advice advise(const stop_question& x, const stop_risks& found) {
  if (!x.has_usable_certificate)
    return {.why = "no: " + name_nodes({x.node}) + " might not come back: " + x.certificate_warning
                   + "."};
  if (found.at_risk == 0 && found.groups < x.groups) // Some had another leader a moment ago.
    return {.why = "no: leaders or members are changing just now; ask again in a few seconds."};
  if (found.at_risk == 0 && x.returned != node_id{})
    return {.why = "no: " + name_nodes({x.returned})
                   + " has only just been connected; ask again in a few seconds."};
  if (found.at_risk == 0)
    return {.may_stop = true,
            .why =
              agree(x, found.groups)
              + (x.certificate_warning.empty() ? "" : " Warning: " + x.certificate_warning + ".")};
  auto why = "no: " + describe_risk(x, found.worst);
  const bool is_about_node = found.worst.what == stop_risk::kind::full
                             || found.worst.what == stop_risk::kind::stopping
                             || found.worst.what == stop_risk::kind::tls;
  if (const auto more = found.at_risk - 1; more > 0 && !is_about_node)
    why += more == 1 ? "; 1 more group isn't safe either"
                     : "; " + std::to_string(more) + " more groups aren't safe either";
  return {.why = why + "."};
}

} // namespace caucus
