#include "apps/caucus/cluster/asked_nodes.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_pages.hpp"
#include "apps/caucus/recovery/stopped_nodes.hpp"
#include "apps/caucus/text/for_shell.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"

#include <iostream>
#include <set>

namespace caucus_tool {

namespace {

/// For people, who look at the first ones. `--json` has all.
constexpr size_t losses_max = 20;

struct who_is_left {
  std::vector<survivor> survivors;
  std::map<uint64_t, std::string> silent; ///< Nodes, and why.
};

std::string name_of(uint64_t node) { return "node " + std::to_string(node); }

/// What the node told of its groups. `leaders`: an example of a group for each leader.
survivor read_groups(uint64_t node, const node_answer& told,
                     std::map<uint64_t, std::string>& leaders) {
  const auto number = [](const json& x, const char* name) {
    return static_cast<uint64_t>(number_of(x, name));
  };
  survivor x{.node = node, .place = to_string(told.from)};
  for (const auto& one : list_of(told.fields, "groups")) {
    const auto name = text_of(one, "group");
    if (const auto leader = number(one, "leader"); leader != 0)
      leaders.emplace(leader, name);
    x.groups[name] = {.last = number(one, "last"),
                      .last_term = number(one, "last_term"),
                      .committed = number(one, "committed"),
                      .is_usable = text_of(one, "role") != "quarantined"};
  }
  return x;
}

/// A group with a leader has its majority.
void check_leaders(const std::map<uint64_t, std::string>& leaders,
                   const std::map<uint64_t, std::string>& silent) {
  for (const auto& [leader, group] : leaders) {
    const auto text = "group '" + group + "' has a leader, " + name_of(leader);
    if (silent.contains(leader))
      throw failure{3, text + ", which doesn't answer: ask again in a few seconds"};
    throw failure{1, text
                       + ": this cluster hasn't lost its majority. If a node has just died, ask "
                         "again in a few seconds. If it is lost for good, replace it with "
                         "remove-member and add-member."};
  }
}

/// Whether a node has nothing of a group that another one has.
bool has_wiped_node(const std::vector<survivor>& all) {
  std::map<std::string, std::set<bool>> emptiness;
  for (const auto& one : all)
    for (const auto& [group, replica] : one.groups)
      emptiness[group].insert(replica.last == 0);
  return std::any_of(emptiness.begin(), emptiness.end(),
                     [](const auto& x) { return x.second.size() == 2; });
}

who_is_left ask_nodes(const cluster_line& x) {
  auto nodes = x.open();
  who_is_left found;
  std::map<uint64_t, std::string> leaders;
  for (const auto& node : asked_nodes(x, nodes)) {
    const auto told = node.address
                        ? only_from(node.id, all_groups(nodes, false, SIZE_MAX, *node.address))
                        : caucus::result<node_answer>{node.address.reason()};
    if (told)
      found.survivors.push_back(read_groups(node.id, *told, leaders));
    else
      found.silent.emplace(node.id, told.reason().what);
  }
  check_leaders(leaders, found.silent);
  if (found.silent.empty() && !has_wiped_node(found.survivors))
    throw failure{1, "all nodes answer, so nothing is lost; 'caucus status' tells what is wrong"};
  if (found.survivors.empty())
    throw failure{3, "no node answers for itself: " + found.silent.begin()->second};
  return found;
}

who_is_left read_directories(const cluster_line& x) {
  who_is_left found;
  for (const auto& directory : x.files) {
    auto told = read_survivor(directory);
    if (!told)
      throw failure{1, told.reason().what};
    found.survivors.push_back(*std::move(told));
  }
  return found;
}

std::string end_of(const survivor::replica& x) {
  if (!x.is_usable)
    return "damaged";
  return x.last == 0 ? "nothing"
                     : std::to_string(x.last) + " of term " + std::to_string(x.last_term);
}

json to_json(const who_is_left& left, const recovery_plan& plan) {
  auto survivors = json::array();
  for (size_t i = 0; i < left.survivors.size(); ++i) {
    auto losses = json::array();
    for (const auto& x : plan.choices[i].losses)
      losses.push_back({{"group", x.group},
                        {"last", x.here.last},
                        {"last_term", x.here.last_term},
                        {"newest", x.there.last},
                        {"newest_term", x.there.last_term},
                        {"newest_on", x.holder},
                        {"committed_lost", x.committed}});
    const auto& one = left.survivors[i];
    survivors.push_back({{"node", one.node},
                         {"place", one.place},
                         {"groups", one.groups.size()},
                         {"losses", std::move(losses)}});
  }
  auto silent = json::array();
  for (const auto& [node, why] : left.silent)
    silent.push_back({{"node", node}, {"problem", why}});
  return {{"best", left.survivors[plan.best].node},
          {"survivors", std::move(survivors)},
          {"silent", std::move(silent)}};
}

std::string to_text(const who_is_left& left, const recovery_plan& plan) {
  std::string text;
  for (const auto& [node, why] : left.silent)
    text += printable(name_of(node) + " doesn't answer: " + why) + '\n';
  if (!left.silent.empty())
    text += "If enough of them can be started again, do that: then nothing is lost.\n\n";
  page_table nodes{{"NODE", "WHERE", "GROUPS", "BEHIND IN", "COMMITTED ENTRIES LOST"}};
  for (size_t i = 0; i < left.survivors.size(); ++i) {
    const auto& x = left.survivors[i];
    nodes.add({std::to_string(x.node), x.place, std::to_string(x.groups.size()),
               std::to_string(plan.choices[i].losses.size()),
               std::to_string(plan.choices[i].committed)});
  }
  text += nodes.text() + '\n';
  const auto& best = left.survivors[plan.best];
  const auto& losses = plan.choices[plan.best].losses;
  if (losses.empty()) {
    text += "Of what is left, " + name_of(best.node) + " has the newest state of every group.\n";
  } else {
    text += "No node has the newest state of every group. With " + name_of(best.node)
            + ", the least is lost:\n";
    page_table table{{"GROUP", "ENDS AT ENTRY", "ELSEWHERE AT", "ON NODE"}};
    for (size_t i = 0; i < std::min(losses.size(), losses_max); ++i)
      table.add({losses[i].group, end_of(losses[i].here), end_of(losses[i].there),
                 std::to_string(losses[i].holder)});
    text += table.text();
    if (losses.size() > losses_max)
      text += "and " + std::to_string(losses.size() - losses_max) + " more groups (--json)\n";
  }
  return text + "What only the lost nodes had is lost as well. Nobody can tell how much that is.\n";
}

std::string what_next(const cluster_line& x, const survivor& best) {
  std::string text = "\nNothing was changed. ";
  if (x.files.size() == 1)
    text += "If other nodes are left, compare them first: name all their directories.\n";
  return text + "To go on with " + name_of(best.node)
         + (x.files.empty() ? ", stop it. Then run this on its machine, with its data directory:\n"
                              "  caucus recover DIRECTORY"
                            : " alone:\n  caucus recover " + for_shell(best.place))
         + " --yes\n";
}

} // namespace

int run_recover(const cluster_line& x) {
  if (x.is_confirmed && x.files.size() != 1)
    throw failure{2, "--yes needs one DIRECTORY: the data of the node to go on with, which is "
                     "stopped"};
  const auto left = x.files.empty() ? ask_nodes(x) : read_directories(x);
  const auto plan = recovery_plan::of(left.survivors);
  if (left.survivors.size() > 1 && plan.groups_lost == 0 && plan.groups_known > 0)
    throw failure{1, "these nodes are a majority of the members of every group: start them, and "
                     "nothing is lost. If they refuse each other, go on with the newest alone: "
                     "caucus recover "
                       + for_shell(left.survivors[plan.best].place) + " --yes"};
  const auto& best = left.survivors[plan.best];
  if (x.as_json)
    std::cout << printable_json(
      to_json(left, plan).dump(-1, ' ', false, json::error_handler_t::replace))
              << '\n';
  else if (!x.is_confirmed)
    std::cout << to_text(left, plan) << printable_lines(what_next(x, best));
  if (!x.is_confirmed)
    return 0;
  if (const auto done = make_alone(best.place); !done)
    throw failure{1, done.reason().what};
  if (!x.as_json)
    std::cout << "Node " << best.node
              << " is the only member of its groups now. Start it without --restore; caucus-kv "
                 "also needs --members with this node alone.\n"
                 "Empty the directories of the other nodes. With --join-at, start these as ever; "
                 "they get new ids.\nOtherwise start them with --join, and add them "
                 "with caucus add-member GROUP ID=HOST:PORT.\nThen put them back into this node's "
                 "--members.\nNodes that come back with their old data are another cluster "
                 "now: don't let clients use them.\n";
  return 0;
}

} // namespace caucus_tool
