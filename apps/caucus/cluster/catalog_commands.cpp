#include "apps/caucus/cluster/asked_nodes.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_pages.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

/// The replicas that a placed group should have and hasn't; empty if there are none.
std::string shortage_of(const json& group) {
  const auto& nodes = list_of(group, "nodes");
  for (const auto& id : list_of(group, "chosen"))
    if (std::find(nodes.begin(), nodes.end(), id) == nodes.end())
      return "has no replica on its chosen node " + id.dump() + " (see caucus nodes)";
  const auto wanted = number_of(group, "replicas");
  return truth_of(group, "is_placed") && !nodes.empty() && std::ssize(nodes) < wanted
           ? "has " + std::to_string(nodes.size()) + " of its " + std::to_string(wanted)
               + " replicas"
           : "";
}

page_table places_of(const json& groups) {
  page_table table{{"GROUP", "STATE", "NODES", "OPENED BY"}};
  for (const auto& x : groups) {
    table.add({text_of(x, "group"), text_of(x, "state"), with_commas(list_of(x, "nodes")),
               truth_of(x, "is_placed") ? "cluster" : "program"});
    if (truth_of(x, "lacks_majority"))
      table.add_note("too many of its nodes are silent or have lost its data");
    if (const auto& missing = list_of(x, "missing"); !missing.empty())
      table.add_note("its data is missing on " + with_commas(missing));
    if (const auto& next = list_of(x, "moves_to"); !next.empty())
      table.add_note("moves to " + with_commas(next));
    else if (const auto shortage = shortage_of(x); !shortage.empty())
      table.add_note(shortage);
    if (const auto zone = text_of(x, "critical_zone"); !zone.empty())
      table.add_note("loses its majority with the zone " + zone);
  }
  return table;
}

/// What a group or a kind has after `configure`.
std::string settings_of(const json& x) {
  const auto replicas = number_of(x, "replicas");
  auto text = "replicas: " + (replicas == 0 ? "as before" : std::to_string(replicas));
  if (const auto& chosen = list_of(x, "chosen"); !chosen.empty())
    text += "\nchosen nodes: " + with_commas(chosen);
  if (const auto settings = x.find("settings"); settings != x.end() && settings->is_object())
    for (const auto& [name, value] : settings->items())
      text += "\n" + name + ": " + value.dump();
  return printable_lines(text) + '\n';
}

json body_of(const cluster_line& x, const std::string& verb) {
  auto body = json::object();
  if (verb == "begin" || verb == "configure")
    body["replicas"] = x.replicas;
  if (verb == "begin" || x.is_anywhere || !x.places.empty())
    body["nodes"] = x.places;
  for (const auto& name : x.unset)
    body["unset"].push_back(printable(name));
  for (const auto& setting : x.settings) {
    const auto equals = setting.find('=');
    if (equals == std::string::npos || equals + 1 == setting.size()
        || setting.find_first_not_of("0123456789", equals + 1) != std::string::npos)
      throw failure{2, "--set " + setting + ": expected NAME=NUMBER"};
    body["settings"][printable(setting.substr(0, equals))] = setting.substr(equals + 1);
  }
  return body;
}

/// A node that is alone founds its catalog only when it is asked for it.
node_answer ask_for_nodes(cluster_client& nodes) {
  auto told = or_fail(nodes.get("/v1/cluster"));
  if (!list_of(told.fields, "nodes").empty())
    return told;
  if (text_of(told.fields, "problem").empty())
    return or_fail(nodes.get("/v1/cluster?fresh=true"));
  for (const auto& other : asked_nodes({}, nodes)) // The first one may have lost its disk.
    if (auto better =
          other.address ? nodes.get_from(*other.address, "/v1/cluster") : other.address.reason();
        better && !list_of(better->fields, "nodes").empty())
      return *std::move(better);
  return told;
}

/// A node may never hear that it was removed: then another one says so.
node_answer or_removal(cluster_client& nodes, node_answer told, uint64_t id) {
  if (static_cast<uint64_t>(number_of(told.fields, "node")) != id
      || text_of(told.fields, "problem").empty())
    return told;
  for (const auto& x : list_of(told.fields, "nodes")) {
    const auto address = caucus::parse_endpoint(text_of(x, "address"));
    const auto other = address ? nodes.get_from(*address, "/v1/cluster") : address.reason();
    if (!other)
      continue;
    if (const auto& removed = list_of(other->fields, "removed");
        std::find(removed.begin(), removed.end(), id) != removed.end())
      return *other;
  }
  return told;
}

struct node_progress {
  std::string words;
  std::optional<int> status{}; ///< It is over.
};

node_progress progress_in(const json& cluster, uint64_t id, const std::string& verb) {
  const auto who = "node " + std::to_string(id);
  for (const auto& x : list_of(cluster, "nodes")) {
    if (static_cast<uint64_t>(number_of(x, "node")) != id)
      continue;
    const auto state = text_of(x, "state");
    if (state != "draining" && state != "leaving")
      return {who + " stays in the cluster", verb == "keep" ? 0 : 1};
    auto words = text_of(x, "progress");
    if (state == "draining" && number_of(x, "replicas") == 0)
      return {words, verb == "drain" ? 0 : 1};
    for (const auto* field : {"obstacle", "problem"})
      if (const auto why = text_of(cluster, field); !why.empty())
        words += "\n  waits: " + printable(why);
    return {words};
  }
  // A node that hasn't read the catalog lists nobody. That is no evidence.
  if (const auto& removed = list_of(cluster, "removed");
      std::find(removed.begin(), removed.end(), id) == removed.end())
    return {"waits: node " + std::to_string(number_of(cluster, "node"))
            + ", which was asked, hasn't read the catalog yet"};
  return {who + " is removed" + (verb == "leave" ? "; stop it and delete its data directory" : ""),
          0};
}

} // namespace

int run_nodes(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = ask_for_nodes(nodes);
  if (x.as_json) {
    std::cout << printable_json(told.text) << '\n';
    return 0;
  }
  const auto& all = told.fields;
  const bool has_zones = std::ranges::any_of(
    list_of(all, "nodes"), [](const json& node) { return !text_of(node, "zone").empty(); });
  const auto with_zone = [has_zones](page_table::row cells, const std::string& zone) {
    if (has_zones)
      cells.insert(cells.begin() + 2, zone.empty() ? "-" : zone);
    return cells;
  };
  page_table table{with_zone({"NODE", "ADDRESS", "STATE", "REPLICAS", "CATALOG", "KINDS"}, "ZONE")};
  for (const auto& node : list_of(all, "nodes")) {
    const auto id = number_of(node, "node");
    table.add(
      with_zone({std::to_string(static_cast<uint64_t>(id)), text_of(node, "address"),
                 text_of(node, "state") + (truth_of(node, "is_connected") ? "" : ", silent"),
                 std::to_string(number_of(node, "replicas")),
                 id == number_of(all, "leader") ? "leader"
                 : truth_of(node, "is_voter")   ? "voter"
                                                : "learner",
                 with_commas(list_of(node, "kinds"))},
                text_of(node, "zone")));
    if (const auto progress = text_of(node, "progress"); !progress.empty())
      table.add_note(progress);
  }
  if (!table.is_empty())
    std::cout << table.text() << "\ngroups: " << number_of(all, "groups")
              << ", moving: " << number_of(all, "moving")
              << ", removed nodes: " << printable(with_commas(list_of(all, "removed"))) << '\n';
  for (const auto* field : {"obstacle", "problem", "unreachable", "zone_risk"})
    if (const auto why = text_of(all, field); !why.empty())
      std::cout << printable(why) << '\n';
  return 0;
}

int run_all_groups(const cluster_line& x) {
  auto nodes = x.open();
  const auto cluster = ask_for_nodes(nodes);
  if (list_of(cluster.fields, "nodes").empty())
    throw failure{1, text_of(cluster.fields, "problem")};
  const auto told = or_fail(groups_of_cluster(nodes, cluster.from));
  std::cout << (x.as_json ? printable_json(told.fields.dump()) + '\n'
                          : places_of(list_of(told.fields, "groups")).text());
  return 0;
}

int run_node_wish(const cluster_line& x, const std::string& verb) {
  using namespace std::chrono_literals;
  auto nodes = x.open();
  or_fail(nodes.get("/v1/status")); // Learns of the others: the node that was named may go.
  auto told =
    or_fail(nodes.post("/v1/nodes/" + std::to_string(x.node) + "/" + verb, json::object()));
  std::string said;
  for (auto pause = 100ms;; pause = std::min(pause + 50ms, 2000ms)) {
    const auto now = progress_in(told.fields, x.node, verb);
    if (std::exchange(said, now.words) != now.words)
      std::cout << (x.as_json ? printable_json(told.text) : printable_lines(now.words))
                << std::endl;
    if (now.status || x.returns_at_once)
      return now.status.value_or(0);
    std::this_thread::sleep_for(pause);
    auto next = nodes.get("/v1/cluster");
    if (!next)
      throw failure{3, "the cluster goes on with it, but " + next.reason().what};
    told = or_removal(nodes, *std::move(next), x.node);
  }
}

int run_group_wish(const cluster_line& x, const std::string& verb) {
  if (verb == "delete" && !x.is_confirmed)
    throw failure{2, "this deletes the group's state on all nodes, for good: add --yes"};
  if (verb == "configure" && (x.replicas == 1 || x.replicas == 2) && !x.is_confirmed)
    throw failure{
      2, "with fewer than three replicas a group doesn't outlast the loss of a node: add --yes"};
  const auto body = body_of(x, verb);
  auto nodes = x.open();
  const auto told = or_fail(nodes.post(x.group_path() + "/" + verb, body));
  if (x.as_json)
    std::cout << printable_json(told.text) << '\n';
  else if (verb == "configure")
    std::cout << settings_of(told.fields);
  else if (text_of(told.fields, "state") == "forgotten")
    std::cout << "The catalog forgets the group, unless a node has it open. Nothing is deleted: "
                 "programs open this group themselves.\n";
  else
    std::cout << (verb == "delete" ? "deleted " + printable(x.group) + '\n'
                                   : places_of(json::array({told.fields})).text());
  if (verb == "begin" && text_of(told.fields, "state") == "lost")
    throw failure{1, "the group exists, and is lost (see caucus why)"};
  return 0;
}

} // namespace caucus_tool
