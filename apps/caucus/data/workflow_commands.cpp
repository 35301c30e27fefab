// `caucus workflows` and `caucus workflow`.

#include "apps/caucus/actors/actor_address.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/data/kind_pages.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/caucus/text/time_format.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

constexpr std::chrono::seconds workflow_page_timeout{5};

std::vector<std::string> find_workflow_kinds(const cluster_options& options) {
  const auto known = value_or_throw(options.make_client().get("/v1/kinds", workflow_page_timeout));
  std::vector<std::string> kinds;
  for (const auto& kind : array_field(known.fields, "kinds"))
    if (bool_field(kind, "is_workflow")
        && (options.group.empty() || options.group == string_field(kind, "name")))
      kinds.push_back(string_field(kind, "name"));
  if (kinds.empty())
    throw failure{1, "the program of the node that has answered has no workflows"
                       + (options.group.empty() ? "" : " of the kind '" + options.group + "'")};
  return kinds;
}

/// Returns whether there are more than the limit.
bool list_with_status(const cluster_options& options, const std::string& status, json& into) {
  constexpr uint64_t page_names_max = 1000;
  kind_pages pages{options};
  std::string cursor;
  for (auto left = options.workflow.limit; left != 0;) {
    auto route =
      "indexes/status?equal=" + status + "&limit=" + std::to_string(std::min(left, page_names_max));
    const auto page = pages.fetch(route.append("&cursor=").append(cursor), {}).end;
    for (const auto& name : array_field(page, "items")) {
      into.push_back({{"kind", options.group}, {"name", name}, {"status", status}});
      --left;
    }
    if (!bool_field(page, "has_more"))
      return false;
    cursor = string_field(page, "cursor");
  }
  return true;
}

void print_workflow(const json& page) {
  const auto print = [&](const char* label, const char* field) {
    if (const auto text = string_field(page, field); !text.empty())
      std::cout << label << ": " << caucus::printable(text) << '\n';
  };
  print("status", "status");
  print("reason", "pause_reason");
  print("started by the user", "starter");
  print("started by the actor", "parent");
  std::cout << "began at version: " << int_field(page, "version") << '\n';
  auto unlisted = int_field(page, "open_step_count");
  for (const auto& open : array_field(page, "open_steps")) {
    std::cout << "waits for step " << int_field(open, "step") << ": "
              << caucus::printable(string_field(open, "text"))
              << (open.value("due_ms", json{}).is_null()
                    ? ""
                    : ", until " + format_clock_time(int_field(open, "due_ms")))
              << '\n';
    --unlisted;
  }
  if (unlisted > 0)
    std::cout << "and for " << unlisted << " more\n";
  terminal_table events{{"EVENT", "TIME", "STEP", "WHAT"}};
  auto position = int_field(page, "first_event");
  for (const auto& x : array_field(page, "events")) {
    const auto text = string_field(x, "text");
    events.add({std::to_string(position++), format_clock_time(int_field(x, "time_ms")),
                int_field(x, "step") != 0 ? std::to_string(int_field(x, "step")) : "-",
                string_field(x, "type") + (text.empty() ? "" : ": ") + text});
  }
  std::cout << '\n' << events.text();
  if (int_field(page, "first_event") != 0 || position != int_field(page, "event_count"))
    std::cout << "the journal has " << int_field(page, "event_count")
              << " events; --from shows others\n";
}

int give_order(const cluster_options& options, const std::string& path) {
  const auto& order = options.workflow;
  message_caller caller{options.make_client(), std::chrono::milliseconds{options.timeout_ms}};
  const auto answer =
    caller.call({path + "&action=" + order.action + "&step=" + std::to_string(order.step)
                   + (order.is_forced ? "&force=true" : ""),
                 order.result},
                {});
  std::cout << (options.as_json ? answer
                                : "recorded; show the workflow again to see its new status\n");
  return 0;
}

} // namespace

int run_workflows(const cluster_options& options) {
  auto found = json::array();
  bool has_more = false;
  auto of_kind = options;
  for (const auto& kind : find_workflow_kinds(options)) {
    of_kind.group = kind;
    for (const auto& status : options.workflow.statuses)
      has_more |= list_with_status(of_kind, status, found);
  }
  if (options.as_json) {
    print_lines(json{{"workflows", found}, {"has_more", has_more}}.dump() + '\n');
    return 0;
  }
  terminal_table table{{"STATUS", "WORKFLOW"}};
  for (const auto& x : found)
    table.add({string_field(x, "status"), string_field(x, "kind") + "/" + string_field(x, "name")});
  std::cout << (found.empty() ? "there are none\n" : table.text())
            << (has_more ? "there are more; see --status and --limit\n" : "");
  return 0;
}

int run_workflow(const cluster_options& options) {
  const auto actor = actor_address::parse(options.actor);
  auto path = actor.page_path("workflow");
  auto of_kind = options;
  of_kind.group = actor.kind;
  find_workflow_kinds(of_kind); // Throws for other kinds.
  if (!options.workflow.action.empty())
    return give_order(options, path);
  if (options.workflow.step != 0)
    throw failure{2, "--step needs --retry, --fail or --succeed"};
  if (const auto first = options.workflow.first_event)
    path += "&first_event=" + std::to_string(*first);
  const auto page = value_or_throw(options.make_client().get(path, workflow_page_timeout));
  if (options.as_json) {
    std::cout << caucus::printable_json(page.text) << '\n';
    return 0;
  }
  print_workflow(page.fields);
  if (const auto inspected =
        options.make_client().get(actor.page_path("inspect"), workflow_page_timeout);
      inspected && bool_field(inspected->fields, "is_paused"))
    std::cout << "its actor is paused, and takes no outcomes until caucus resume\n";
  return 0;
}

} // namespace caucus_tool
