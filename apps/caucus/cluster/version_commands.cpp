#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <map>

namespace caucus_tool {

namespace {

/// The node asks all others first.
constexpr std::chrono::milliseconds round_time{3000};

node_answer ask_for_versions(cluster_client& nodes) {
  return or_fail(nodes.get("/v1/versions", round_time));
}

/// `1,2: version 2 (new); 3: version 1`
std::string programs_of(const json& kind) {
  std::map<std::string, json> by_program;
  for (const auto& x : list_of(kind, "programs")) {
    const auto state = text_of(x, "state");
    auto program = "version " + std::to_string(number_of(x, "version"));
    if (state == "silent" || state == "not_offered")
      program = state == "silent" ? "silent" : "not offered";
    else if (state != "current")
      program.append(" (").append(state).append(")");
    by_program[program].push_back(number_of(x, "node"));
  }
  std::string text;
  for (const auto& [program, nodes] : by_program)
    text.append(text.empty() ? "" : "; ").append(with_commas(nodes)).append(": ").append(program);
  return text;
}

bool has_new_program(const json& kind) {
  return std::ranges::any_of(list_of(kind, "programs"),
                             [](const json& x) { return text_of(x, "state") == "new"; });
}

} // namespace

int run_kinds(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = ask_for_versions(nodes);
  if (x.as_json) {
    std::cout << printable_json(told.text) << '\n';
    return 0;
  }
  page_table table{{"KIND", "IN FORCE", "NODES AND THEIR PROGRAMS"}};
  const auto& kinds = list_of(told.fields, "kinds");
  for (const auto& kind : kinds) {
    const auto version = number_of(kind, "version");
    table.add({text_of(kind, "kind"),
               version == 0 ? "none yet" : "version " + std::to_string(version),
               programs_of(kind)});
    if (const auto why = text_of(kind, "waits_for"); !why.empty())
      table.add_note("waits: " + why);
    if (const auto behind = number_of(kind, "unswitched"); behind != 0)
      table.add_note("replicas that haven't switched yet: " + std::to_string(behind));
    for (const auto& warning : list_of(kind, "warnings"))
      table.add_note("warning: " + (warning.is_string() ? warning.get<std::string>() : ""));
  }
  std::cout << (table.is_empty() ? "No node offers a kind, or has a replicated actor.\n"
                                 : table.text());
  if (const auto more = number_of(told.fields, "count") - static_cast<int64_t>(kinds.size());
      more > 0)
    std::cout << "and " << more << " more\n";
  return 0;
}

int run_upgrade(const cluster_line& x) {
  if (x.group.empty() != x.lists_all)
    throw failure{2, "name a kind, or give --all (caucus kinds lists them)"};
  auto nodes = x.open();
  std::vector<std::string> kinds{x.group};
  if (x.lists_all) {
    kinds.clear();
    const auto told = ask_for_versions(nodes);
    for (const auto& kind : list_of(told.fields, "kinds"))
      if (has_new_program(kind))
        kinds.push_back(text_of(kind, "kind"));
  }
  if (kinds.empty() && !x.as_json)
    std::cout << "No node runs a new program.\n";
  for (const auto& kind : kinds) {
    const auto told = or_fail(
      nodes.post("/v1/versions/" + caucus::http::to_percent(kind) + "/upgrade", json::object()));
    std::cout << (x.as_json
                    ? printable_json(told.text)
                    : printable(kind) + ": version "
                        + std::to_string(number_of(told.fields, "version")) + " is in force")
              << '\n';
  }
  return 0;
}

} // namespace caucus_tool
