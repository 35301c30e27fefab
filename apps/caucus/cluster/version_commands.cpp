#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "base/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <map>

namespace caucus_tool {

namespace {

/// Longer than the default, because the node queries all other nodes before it responds.
constexpr std::chrono::milliseconds versions_timeout{3000};

node_response fetch_versions(cluster_client& client) {
  return value_or_throw(client.get("/v1/versions", versions_timeout));
}

/// Formats which nodes run which version of a kind: `1,2: version 2 (new); 3: version 1`.
std::string format_programs(const json& kind) {
  std::map<std::string, json> by_program;
  for (const auto& entry : array_field(kind, "programs")) {
    const auto state = string_field(entry, "state");
    auto program = "version " + std::to_string(int_field(entry, "version"));
    if (state == "silent" || state == "not_offered")
      program = state == "silent" ? "silent" : "not offered";
    else if (state == "new" && bool_field(entry, "is_kind_unchanged"))
      program += " (unchanged, in another program)";
    else if (state != "current")
      program.append(" (").append(state).append(")");
    by_program[program].push_back(int_field(entry, "node"));
  }
  std::string text;
  for (const auto& [program, node_ids] : by_program)
    text.append(text.empty() ? "" : "; ")
      .append(join_with_commas(node_ids))
      .append(": ")
      .append(program);
  return text;
}

bool has_new_program(const json& kind) {
  return std::ranges::any_of(array_field(kind, "programs"), [](const json& entry) {
    return string_field(entry, "state") == "new";
  });
}

} // namespace

int run_kinds(const cluster_options& options) {
  auto client = options.make_client();
  const auto response = fetch_versions(client);
  if (options.as_json) {
    std::cout << caucus::printable_json(response.text) << '\n';
    return 0;
  }
  terminal_table table{{"KIND", "IN FORCE", "NODES AND THEIR PROGRAMS"}};
  const auto& kinds = array_field(response.fields, "kinds");
  for (const auto& kind : kinds) {
    const auto version = int_field(kind, "version");
    table.add({string_field(kind, "kind"),
               version == 0 ? "none yet" : "version " + std::to_string(version),
               format_programs(kind)});
    if (const auto reason = string_field(kind, "waits_for"); !reason.empty())
      table.add_note("waits: " + reason);
    if (const auto behind = int_field(kind, "unswitched"); behind != 0)
      table.add_note("replicas that haven't switched yet: " + std::to_string(behind));
    for (const auto& warning : array_field(kind, "warnings"))
      table.add_note("warning: " + (warning.is_string() ? warning.get<std::string>() : ""));
  }
  std::cout << (table.is_empty() ? "No node offers a kind, or has a replicated actor.\n"
                                 : table.text());
  if (const auto more = int_field(response.fields, "count") - static_cast<int64_t>(kinds.size());
      more > 0)
    std::cout << "and " << more << " more\n";
  return 0;
}

int run_upgrade(const cluster_options& options) {
  if (options.group.empty() != options.selects_all)
    throw failure{2, "name a kind, or give --all (caucus kinds lists them)"};
  auto client = options.make_client();
  std::vector<std::string> kinds{options.group};
  if (options.selects_all) {
    kinds.clear();
    const auto response = fetch_versions(client);
    for (const auto& kind : array_field(response.fields, "kinds"))
      if (has_new_program(kind))
        kinds.push_back(string_field(kind, "kind"));
  }
  if (kinds.empty() && !options.as_json)
    std::cout << "No node runs a new program.\n";
  for (const auto& kind : kinds) {
    const auto response = value_or_throw(
      client.post("/v1/versions/" + caucus::http::to_percent(kind) + "/upgrade", json::object()));
    std::cout << (options.as_json
                    ? caucus::printable_json(response.text)
                    : caucus::printable(kind) + ": version "
                        + std::to_string(int_field(response.fields, "version")) + " is in force")
              << '\n';
  }
  return 0;
}

} // namespace caucus_tool
