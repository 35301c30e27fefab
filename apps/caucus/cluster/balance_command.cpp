#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

/// The node asks all others first.
constexpr std::chrono::milliseconds survey_time{3000};

std::string number_text(const json& x, const char* field) {
  return std::to_string(static_cast<uint64_t>(number_of(x, field)));
}

page_table loads_of(const json& balance) {
  page_table table{{"NODE", "ZONE", "REPLICAS", "LEADERS"}};
  for (const auto& x : list_of(balance, "nodes")) {
    const auto zone = text_of(x, "zone");
    table.add({number_text(x, "node"), zone.empty() ? "-" : zone, number_text(x, "replicas"),
               truth_of(x, "has_answered")   ? number_text(x, "leaders")
               : truth_of(x, "is_connected") ? "unknown"
                                             : "silent"});
    if (const auto note = text_of(x, "note"); !note.empty())
      table.add_note(note);
  }
  return table;
}

void print_steps(const json& balance) {
  page_table table{{"GROUP", "MOVES", "FROM", "TO", "REASON"}};
  int64_t listed = 0;
  for (const auto& [field, what] : {std::pair{"moves", "replica"}, {"transfers", "leader"}})
    for (const auto& x : list_of(balance, field)) {
      table.add({text_of(x, "group"), what, number_text(x, "from"), number_text(x, "to"),
                 text_of(x, "reason")});
      ++listed;
    }
  if (!table.is_empty())
    std::cout << '\n' << table.text();
  if (const auto more =
        number_of(balance, "move_count") + number_of(balance, "transfer_count") - listed;
      more > 0)
    std::cout << "and " << more << " more\n";
}

std::string summary_of(const json& balance) {
  const auto moving = number_of(balance, "moving");
  if (number_of(balance, "move_count") + number_of(balance, "transfer_count") + moving == 0)
    return text_of(balance, "zone_risk").empty()
             ? "There is nothing to even out."
             : "No step is possible now. A group spreads when all its nodes answer and another "
               "zone has a node with room.";
  const auto counted = [&](const char* field, const std::string& noun) {
    return number_text(balance, field) + " " + noun + (number_of(balance, field) == 1 ? "" : "s");
  };
  return "Moving now: " + counted("moving", "group") + ". Next round: "
         + counted("move_count", "replica") + " and " + counted("transfer_count", "leader") + ".";
}

void print_other_obstacle(cluster_client& nodes) {
  const auto now = nodes.get("/v1/balance", survey_time);
  if (!now || truth_of(now->fields, "is_paused")) // This node may not have heard of it yet.
    return;
  if (const auto why = text_of(now->fields, "obstacle"); !why.empty())
    std::cout << "But " << printable(why) << ".\n";
}

} // namespace

int run_balance(const cluster_line& x) {
  auto nodes = x.open();
  if (x.pauses || x.resumes) {
    const auto told =
      or_fail(nodes.post(x.pauses ? "/v1/balance/pause" : "/v1/balance/resume", json::object()));
    std::cout << (x.as_json ? printable_json(told.text)
                  : x.pauses
                    ? "Balancing is paused. Moves that have begun, drains and repairs go on."
                    : "Balancing isn't paused any more.")
              << '\n';
    if (x.resumes && !x.as_json)
      print_other_obstacle(nodes);
    return 0;
  }
  const auto told = or_fail(nodes.get("/v1/balance", survey_time));
  if (x.as_json) {
    std::cout << printable_json(told.text) << '\n';
    return 0;
  }
  std::cout << loads_of(told.fields).text();
  if (x.is_dry_run)
    print_steps(told.fields);
  std::cout << '\n' << summary_of(told.fields) << '\n';
  for (const auto* field : {"obstacle", "zone_risk"})
    if (const auto why = text_of(told.fields, field); !why.empty())
      std::cout << printable(why) << '\n';
  return 0;
}

} // namespace caucus_tool
