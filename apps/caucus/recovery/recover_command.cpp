#include "apps/caucus/cluster/cluster_health.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"
#include "apps/caucus/recovery/stopped_nodes.hpp"
#include "apps/caucus/text/shell_quote.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "base/printable.hpp"

#include <iostream>
#include <set>

namespace caucus_tool {

namespace {

struct remaining_nodes {
  std::vector<survivor> survivors;
  /// The error for each node that didn't respond, by id.
  std::map<uint64_t, std::string> unresponsive;
  // The worst that any of the running nodes reports.
  int64_t lost_groups = 0;
  int64_t unavailable_groups = 0;
  bool is_catalog_lost = false;
  bool is_catalog_unavailable = false;
  bool may_miss_losses = false; ///< Some node has given no verdicts, or incomplete ones.

  void add(const cluster_health& health) {
    lost_groups = std::max(lost_groups, health.count("lost"));
    unavailable_groups = std::max(unavailable_groups, health.count("unavailable"));
    is_catalog_lost = is_catalog_lost || health.of_catalog() == "lost";
    is_catalog_unavailable = is_catalog_unavailable || health.of_catalog() == "unavailable";
    may_miss_losses = may_miss_losses || !health.is_complete();
  }
};

/// For each leader, the name of one of its groups.
struct known_leaders {
  std::map<uint64_t, std::string> of_available_groups;
  std::map<uint64_t, std::string> of_other_groups; ///< These may be about to step down.
};

std::string node_label(uint64_t node) { return "node " + std::to_string(node); }

/// Builds a survivor from a node's list of groups, and adds the leaders that the node knows.
survivor read_groups(uint64_t node, const node_response& response, known_leaders& leaders) {
  const auto number = [](const json& object, const char* name) {
    return static_cast<uint64_t>(int_field(object, name));
  };
  survivor state{.node = node, .location = to_string(response.from)};
  for (const auto& group : array_field(response.fields, "groups")) {
    const auto name = string_field(group, "group");
    const auto health = string_field(group, "health");
    const bool is_available = health != "unavailable" && health != "lost";
    if (const auto leader = number(group, "leader"); leader != 0)
      (is_available ? leaders.of_available_groups : leaders.of_other_groups).emplace(leader, name);
    state.groups[name] = {.last = number(group, "last"),
                          .last_term = number(group, "last_term"),
                          .committed = number(group, "committed"),
                          .has_sound_log = string_field(group, "role") != "quarantined",
                          .lacks_state = bool_field(group, "lacks_state"),
                          .generation = number(group, "generation")};
  }
  return state;
}

/// The way to go on without stopping a node.
std::string describe_online_recovery(const remaining_nodes& remaining) {
  const bool needs_catalog = remaining.is_catalog_lost || remaining.is_catalog_unavailable;
  return std::string{needs_catalog ? "run 'caucus recover --catalog', and then " : "run "}
         + "'caucus recover --group GROUP' for each lost group that 'caucus status' names";
}

/// The refusal because a group with this leader takes commands, and so still has its majority.
failure refuse_for_leader(uint64_t leader, const std::string& group,
                          const remaining_nodes& remaining) {
  const auto text = "group '" + group + "' has a leader, " + node_label(leader);
  if (remaining.unresponsive.contains(leader))
    return {3, text + ", which doesn't answer: ask again in a few seconds"};
  if (remaining.lost_groups != 0 || remaining.is_catalog_lost)
    return {
      1, text + ", so only a part of the cluster is lost: " + describe_online_recovery(remaining)};
  if (remaining.unavailable_groups != 0)
    return {1, text + ", but some node calls " + format_group_count(remaining.unavailable_groups)
                 + " unavailable: 'caucus status' says what to do. To compare the nodes all the "
                   "same, stop them and name their directories"};
  return {1, text
               + ": this cluster hasn't lost its majority. If a node has just died, ask again in a "
                 "few seconds. If it is lost for good, see docs/how-to/replace-a-machine.md."};
}

/// Throws `failure` if any group has a leader.
void require_no_leader(const known_leaders& leaders, const remaining_nodes& remaining) {
  if (!leaders.of_available_groups.empty()) {
    const auto& [leader, group] = *leaders.of_available_groups.begin();
    throw refuse_for_leader(leader, group, remaining);
  }
  if (!leaders.of_other_groups.empty()) {
    const auto& [leader, group] = *leaders.of_other_groups.begin();
    throw failure{3, "group '" + group + "' takes no commands, but still has a leader, "
                       + node_label(leader)
                       + ": ask again in a few seconds, or see 'caucus status'"};
  }
}

/// Whether a node has an empty log for a group that has entries on another node.
bool has_wiped_node(const std::vector<survivor>& survivors) {
  std::map<std::string, std::set<bool>> emptiness;
  for (const auto& node : survivors)
    for (const auto& [group, replica] : node.groups)
      emptiness[group].insert(replica.last == 0);
  return std::any_of(emptiness.begin(), emptiness.end(),
                     [](const auto& entry) { return entry.second.size() == 2; });
}

remaining_nodes query_running_nodes(const cluster_options& options) {
  auto client = options.make_client();
  remaining_nodes remaining;
  known_leaders leaders;
  for (const auto& node : target_nodes(options, client)) {
    // This also brings the verdicts in the list of groups up to date.
    const auto health = node.address ? cluster_health::fetch(client, *node.address)
                                     : caucus::result<cluster_health>{node.address.reason()};
    const auto response =
      node.address
        ? require_from_node(node.id, list_node_groups(client, false, SIZE_MAX, *node.address))
        : caucus::result<node_response>{node.address.reason()};
    if (!response) {
      remaining.unresponsive.emplace(node.id, response.reason().what);
      continue;
    }
    remaining.survivors.push_back(read_groups(node.id, *response, leaders));
    if (health)
      remaining.add(*health);
    else
      remaining.may_miss_losses = true;
  }
  if (!client.login_refusal().empty()) // That node runs, and may have the newest data.
    throw failure{1, client.login_refusal()};
  require_no_leader(leaders, remaining);
  // A node with a new disk has no placed group until it has read the catalog.
  const bool may_have_new_disk =
    remaining.may_miss_losses
    && std::ranges::any_of(remaining.survivors, [](auto& x) { return x.groups.empty(); });
  if (remaining.unresponsive.empty() && !has_wiped_node(remaining.survivors) && !may_have_new_disk
      && remaining.lost_groups == 0 && !remaining.is_catalog_lost)
    throw failure{
      1, std::string{"all nodes answer, and none reports a loss"}
           + (remaining.may_miss_losses ? ", but not all of them report their replicas" : "")
           + "; 'caucus status' tells what is wrong"};
  if (remaining.survivors.empty())
    throw failure{3, "no node answers for itself: " + remaining.unresponsive.begin()->second};
  return remaining;
}

remaining_nodes read_directories(const cluster_options& options) {
  remaining_nodes remaining;
  for (const auto& directory : options.files) {
    auto loaded = read_survivor(directory);
    if (!loaded)
      throw failure{1, loaded.reason().what};
    remaining.survivors.push_back(*std::move(loaded));
  }
  return remaining;
}

std::string format_log_end(const survivor::replica& log, const survivor::replica& newest) {
  if (log.is_damaged())
    return "damaged";
  if (log.last != 0 && log.is_superseded_by(newest))
    return "replaced";
  return log.last == 0 ? "nothing"
                       : std::to_string(log.last) + " of term " + std::to_string(log.last_term);
}

bool can_be_fetched(const recovery_plan::loss& loss) { return loss.newest.can_serve(); }

bool can_fetch_all(const std::vector<recovery_plan::loss>& losses) {
  return std::ranges::all_of(losses, can_be_fetched);
}

/// A damaged replica may not tell how much it had committed.
std::string format_committed_lost(const survivor& node, const recovery_plan::choice& choice) {
  const bool is_exact = node.problem.empty() && can_fetch_all(choice.losses);
  return std::to_string(choice.committed_lost) + (is_exact ? "" : " or more");
}

json to_json(const remaining_nodes& remaining, const recovery_plan& plan) {
  auto survivors = json::array();
  for (size_t i = 0; i < remaining.survivors.size(); ++i) {
    auto losses = json::array();
    for (const auto& loss : plan.choices[i].losses)
      losses.push_back({{"group", loss.group},
                        {"last", loss.local.last},
                        {"last_term", loss.local.last_term},
                        {"is_damaged", loss.local.is_damaged()},
                        {"is_replaced", loss.local.is_superseded_by(loss.newest)},
                        {"newest", loss.newest.last},
                        {"newest_term", loss.newest.last_term},
                        {"newest_on", loss.holder},
                        {"can_be_fetched", can_be_fetched(loss)},
                        {"committed_lost", loss.committed_lost}});
    const auto& node = remaining.survivors[i];
    survivors.push_back({{"node", node.node},
                         {"place", node.location},
                         {"groups", node.groups.size()},
                         {"problem", node.problem},
                         {"losses", std::move(losses)}});
  }
  auto unresponsive = json::array();
  for (const auto& [node, reason] : remaining.unresponsive)
    unresponsive.push_back({{"node", node}, {"problem", reason}});
  return {{"best", remaining.survivors[plan.best].node},
          {"survivors", std::move(survivors)},
          {"has_several_clusters", plan.has_several_clusters},
          {"missing_shards", plan.missing_shards},
          {"silent", std::move(unresponsive)}};
}

/// Empty if no shard is missing.
std::string describe_missing_shards(const recovery_plan& plan) {
  if (plan.missing_shards.empty())
    return "";
  return "There is no replica here of " + format_group_names(plan.missing_shards)
         + ".\nOnly other nodes or a backup can have that data.\n";
}

/// Empty if no replica is damaged.
std::string describe_damage(const survivor& node) {
  std::set<std::string> damaged;
  for (const auto& [group, replica] : node.groups)
    if (replica.is_damaged())
      damaged.insert(group);
  if (damaged.empty())
    return "";
  return "Its data is damaged for " + format_group_names(damaged)
         + ".\nFetch that from a sound directory of another node, or restore a backup:\n"
           "see docs/how-to/recover-a-lost-group.md.\n";
}

/// Empty if the node has a vote in all its groups.
std::string describe_lost_votes(const survivor& node) {
  const auto count =
    std::ranges::count_if(node.groups, [](const auto& entry) { return !entry.second.has_vote; });
  if (count == 0)
    return "";
  return "Node " + std::to_string(node.node) + " has no vote in " + format_group_count(count)
         + ", as after a repair or a lost disk, so it adds nothing to a majority there.\n\n";
}

std::string to_text(const remaining_nodes& remaining, const recovery_plan& plan) {
  std::string text;
  for (const auto& [node, reason] : remaining.unresponsive)
    text += caucus::printable(node_label(node) + " doesn't answer: " + reason) + '\n';
  if (!remaining.unresponsive.empty())
    text += "If enough of them can be started again, do that: then nothing is lost.\n\n";
  terminal_table nodes_summary{{"NODE", "WHERE", "GROUPS", "BEHIND IN", "COMMITTED ENTRIES LOST"}};
  for (size_t i = 0; i < remaining.survivors.size(); ++i) {
    const auto& node = remaining.survivors[i];
    nodes_summary.add({std::to_string(node.node), node.location, std::to_string(node.groups.size()),
                       std::to_string(plan.choices[i].losses.size()),
                       format_committed_lost(node, plan.choices[i])});
  }
  text += nodes_summary.text() + '\n';
  for (const auto& node : remaining.survivors) {
    if (!node.problem.empty())
      text += caucus::printable("Warning: " + node.problem) + "\n\n";
    text += describe_lost_votes(node);
  }
  const auto& best = remaining.survivors[plan.best];
  const auto& losses = plan.choices[plan.best].losses;
  if (losses.empty()) {
    text += "Of what is left, " + node_label(best.node) + " has the newest state of every group"
            + (plan.missing_shards.empty() ? ".\n" : " that is here.\n");
  } else {
    text += "No node has the newest state of every group. With " + node_label(best.node)
            + ", the least is lost:\n";
    terminal_table table{{"GROUP", "ENDS AT ENTRY", "ELSEWHERE AT", "ON NODE"}};
    for (const auto& loss : losses)
      table.add({loss.group, format_log_end(loss.local, loss.newest),
                 format_log_end(loss.newest, loss.newest),
                 can_be_fetched(loss) ? std::to_string(loss.holder) : "none"});
    text += table.text() + "Keep this table, and all directories.\n";
    if (std::ranges::any_of(losses, can_be_fetched))
      text += "A group can be fetched later from the node in its row: see "
              "docs/how-to/recover-a-lost-group.md.\n";
    if (!can_fetch_all(losses))
      text += "A row with 'none' has no sound replica here: that group needs another node, or a "
              "backup.\n";
  }
  if (std::ranges::any_of(plan.choices, [&](const auto& other) {
        return &other.losses != &losses && !other.losses.empty();
      }))
    text +=
      "If you go on with another node, keep the output of --json: it lists what that lacks.\n";
  if (plan.has_several_clusters)
    text += "These nodes belong to several clusters, as after an earlier recovery or restore.\n"
            "Their logs may be unrelated, so check the choice above, and keep all directories.\n";
  return text + describe_missing_shards(plan)
         + "A recovery also loses what only the lost nodes had. Nobody can tell how much that "
           "is.\n";
}

std::string next_steps(const cluster_options& options, const remaining_nodes& remaining,
                       const survivor& best) {
  std::string text = "\n";
  if (remaining.is_catalog_lost || remaining.is_catalog_unavailable || remaining.lost_groups != 0)
    text += "Placed groups and named actors can be recovered while the nodes run:\n"
            + describe_online_recovery(remaining)
            + ".\nThe alternative below founds a new cluster.\n\n";
  text += "Nothing was changed. ";
  if (options.files.size() == 1)
    text += "If other nodes are left, compare them first: name all their directories.\n";
  if (!best.problem.empty())
    return text + "Copy " + best.location
           + " before you start its node, and follow the warning above.\n";
  return text + "To go on with " + node_label(best.node)
         + (options.files.empty()
              ? ", stop it. Then run this on its machine, with its data directory:\n"
                "  caucus recover DIRECTORY"
              : " alone:\n  caucus recover " + shell_quote(best.location))
         + " --yes\n";
}

/// The refusal because the stopped nodes can elect leaders without a recovery.
failure refuse_for_majority(const survivor& best, const recovery_plan::choice& choice) {
  const bool are_all_sound = can_fetch_all(choice.losses);
  return {1,
          std::string{"these nodes are a majority of the members of every group"}
            + (are_all_sound ? "" : " with a sound replica")
            + ". If they still have the directories that they last ran with, start them, and "
            + (are_all_sound ? "nothing is lost"
                             : "only the groups in rows with 'none' need another node or a backup")
            + ". Never start them from copies. Only if they can't start, refuse each other, or "
              "groups stay lost, go on with one node alone, at the loss shown above: "
              "caucus recover "
            + shell_quote(best.location) + " --yes"};
}

constexpr const char* steps_after_recovery =
  "Start it without --restore. If it is a caucus-kv with --members, list only this node there.\n"
  "Move the directories of the other nodes aside, and keep them: they may have groups\n"
  "that this node lacks, which 'caucus status' then shows as lost.\n"
  "Start the other nodes with empty directories, and don't run 'caucus init'.\n"
  "If they have --join-at, it must include this node's address; they get new ids.\n"
  "Otherwise start them with --join, and add them with caucus add-member GROUP ID=HOST:PORT.\n"
  "Then put them back into this node's --members.\n"
  "Nodes that come back with their old data are another cluster now: don't let clients use them.\n";

} // namespace

int run_recover(const cluster_options& options) {
  if (options.is_confirmed && options.files.size() != 1)
    throw failure{2, "--yes needs one DIRECTORY: the data of the node to go on with, which is "
                     "stopped"};
  const auto remaining =
    options.files.empty() ? query_running_nodes(options) : read_directories(options);
  const auto plan = recovery_plan::of(remaining.survivors);
  const auto& best = remaining.survivors[plan.best];
  const bool can_restart = remaining.survivors.size() > 1 && plan.has_all_majorities();
  const auto outcome =
    options.is_confirmed ? make_sole_member(best.location) : caucus::result<void>{};
  const bool is_done = options.is_confirmed && outcome;
  if (options.as_json) {
    auto report = to_json(remaining, plan);
    report["is_done"] = is_done;
    std::cout << caucus::printable_json(report.dump(-1, ' ', false, json::error_handler_t::replace))
              << '\n';
  } else if (is_done) {
    std::cout << "Node " << best.node << " is the only member of its groups now.\n"
              << describe_damage(best) << describe_missing_shards(plan) << steps_after_recovery;
  } else if (!options.is_confirmed) {
    std::cout << to_text(remaining, plan)
              << (can_restart ? "" : caucus::printable_lines(next_steps(options, remaining, best)));
  }
  if (!outcome)
    throw failure{1, outcome.reason().what};
  if (can_restart)
    throw refuse_for_majority(best, plan.choices[plan.best]);
  return 0;
}

} // namespace caucus_tool
