#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

/// Longer than the default, because the node queries all other nodes before it responds.
constexpr std::chrono::milliseconds balance_timeout{3000};

std::string number_text(const json& object, const char* field) {
  return std::to_string(static_cast<uint64_t>(int_field(object, field)));
}

terminal_table load_table(const json& balance) {
  terminal_table table{{"NODE", "ZONE", "REPLICAS", "LEADERS"}};
  for (const auto& node : array_field(balance, "nodes")) {
    const auto zone = string_field(node, "zone");
    table.add({number_text(node, "node"), zone.empty() ? "-" : zone, number_text(node, "replicas"),
               bool_field(node, "has_answered")   ? number_text(node, "leaders")
               : bool_field(node, "is_connected") ? "unknown"
                                                  : "silent"});
    if (const auto note = string_field(node, "note"); !note.empty())
      table.add_note(note);
  }
  return table;
}

void print_steps(const json& balance) {
  terminal_table table{{"GROUP", "MOVES", "FROM", "TO", "REASON"}};
  int64_t listed = 0;
  for (const auto& [field, moved_role] : {std::pair{"moves", "replica"}, {"transfers", "leader"}})
    for (const auto& step : array_field(balance, field)) {
      table.add({string_field(step, "group"), moved_role, number_text(step, "from"),
                 number_text(step, "to"), string_field(step, "reason")});
      ++listed;
    }
  if (!table.is_empty())
    std::cout << '\n' << table.text();
  if (const auto more =
        int_field(balance, "move_count") + int_field(balance, "transfer_count") - listed;
      more > 0)
    std::cout << "and " << more << " more\n";
}

std::string balance_summary(const json& balance) {
  const auto moving = int_field(balance, "moving");
  if (int_field(balance, "move_count") + int_field(balance, "transfer_count") + moving == 0)
    return string_field(balance, "zone_risk").empty()
             ? "There is nothing to even out."
             : "No step is possible now. A group spreads when all its nodes answer and another "
               "zone has a node with room.";
  const auto counted = [&](const char* field, const std::string& noun) {
    return number_text(balance, field) + " " + noun + (int_field(balance, field) == 1 ? "" : "s");
  };
  return "Moving now: " + counted("moving", "group") + ". Next round: "
         + counted("move_count", "replica") + " and " + counted("transfer_count", "leader") + ".";
}

/// After `--resume`, prints any other reason that still prevents balancing.
void print_other_obstacle(cluster_client& client) {
  const auto response = client.get("/v1/balance", balance_timeout);
  // The responding node may not know yet that balancing has resumed.
  if (!response || bool_field(response->fields, "is_paused"))
    return;
  if (const auto obstacle = string_field(response->fields, "obstacle"); !obstacle.empty())
    std::cout << "But " << caucus::printable(obstacle) << ".\n";
}

} // namespace

int run_balance(const cluster_options& options) {
  auto client = options.make_client();
  if (options.pauses || options.resumes) {
    const auto response = value_or_throw(
      client.post(options.pauses ? "/v1/balance/pause" : "/v1/balance/resume", json::object()));
    std::cout << (options.as_json ? caucus::printable_json(response.text)
                  : options.pauses
                    ? "Balancing is paused. Moves that have begun, drains and repairs go on."
                    : "Balancing isn't paused any more.")
              << '\n';
    if (options.resumes && !options.as_json)
      print_other_obstacle(client);
    return 0;
  }
  const auto response = value_or_throw(client.get("/v1/balance", balance_timeout));
  if (options.as_json) {
    std::cout << caucus::printable_json(response.text) << '\n';
    return 0;
  }
  std::cout << load_table(response.fields).text();
  if (options.is_dry_run)
    print_steps(response.fields);
  std::cout << '\n' << balance_summary(response.fields) << '\n';
  for (const auto* field : {"obstacle", "zone_risk"})
    if (const auto message = string_field(response.fields, field); !message.empty())
      std::cout << caucus::printable(message) << '\n';
  return 0;
}

} // namespace caucus_tool
