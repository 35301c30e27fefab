// `caucus inspect`, `pause`, `resume` and `erase`: an operator's commands for one actor.

#include "actors/shards/shard_names.hpp"
#include "apps/caucus/actors/actor_address.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/caucus/text/time_format.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

node_response fetch_inspection(cluster_client& client, const actor_address& actor) {
  constexpr std::chrono::seconds node_timeout{5};
  return value_or_throw(client.get(actor.page_path("inspect"), node_timeout));
}

void print_blocked_messages(const json& actor, const char* label) {
  if (const auto& blocked = array_field(actor, "blocked_messages"); !blocked.empty())
    std::cout << label << caucus::printable(join_with_commas(blocked)) << " (see caucus actors)\n";
}

void print_summary(const json& actor) {
  int64_t undelivered = 0;
  for (const auto& queue : array_field(actor, "undelivered"))
    undelivered += int_field(queue, "count");
  std::cout << "group: " << caucus::printable(string_field(actor, "group")) << "\nstate: "
            << (bool_field(actor, "exists")
                  ? std::to_string(int_field(actor, "state_bytes")) + " bytes"
                  : "none")
            << "\npaused: "
            << (bool_field(actor, "is_paused")
                  ? "yes, because " + caucus::printable(string_field(actor, "pause_reason"))
                  : "no")
            << "\ntimers: " << int_field(actor, "timer_count")
            << "\nparked for it: " << int_field(actor, "parked")
            << "\nsent by it and undelivered: " << undelivered
            << "\ndead letters in its group: " << int_field(actor, "dead_letter_count") << '\n';
  print_blocked_messages(actor, "blocked after crashes: ");
  if (!bool_field(actor, "is_complete"))
    std::cout << "not everything could be counted, so these numbers may be too low\n";
}

std::string describe_timer(const json& timer) {
  if (!timer.contains("name"))
    return std::to_string(int_field(timer, "id"));
  const auto period_ms = int_field(timer, "period_ms");
  return string_field(timer, "name")
         + (period_ms == 0 ? "" : ", every " + std::to_string(period_ms) + " ms");
}

void print_details(const json& actor) {
  terminal_table timers{{"TIMER", "DUE", "MESSAGE"}};
  for (const auto& x : array_field(actor, "timers"))
    timers.add(
      {describe_timer(x),
       x.value("due_ms", json{}).is_null() ? "never" : format_clock_time(int_field(x, "due_ms")),
       string_field(x, "message")});
  terminal_table queues{{"DESTINATION", "UNDELIVERED"}};
  for (const auto& x : array_field(actor, "undelivered"))
    queues.add({string_field(x, "to"), std::to_string(int_field(x, "count"))});
  terminal_table letters{{"DEAD LETTER", "FROM", "TO", "MESSAGE"}};
  for (const auto& x : array_field(actor, "dead_letters")) {
    letters.add({std::to_string(int_field(x, "id")), string_field(x, "from"), string_field(x, "to"),
                 string_field(x, "message")});
    letters.add_note(string_field(x, "reason")
                     + (bool_field(x, "is_in_doubt") ? " (in doubt)" : ""));
  }
  for (const auto* table : {&timers, &queues, &letters})
    if (!table->is_empty())
      std::cout << '\n' << table->text();
}

} // namespace

int run_inspect(const cluster_options& options) {
  const auto actor = actor_address::parse(options.actor);
  auto client = options.make_client();
  const auto response = fetch_inspection(client, actor);
  if (options.as_json) {
    std::cout << caucus::printable_json(response.text) << '\n';
    return 0;
  }
  print_summary(response.fields);
  print_details(response.fields);
  return 0;
}

int run_actor_control(const cluster_options& options, const std::string& verb) {
  const auto actor = actor_address::parse(options.actor);
  if (verb == "erase" && !options.is_confirmed && !options.is_dry_run)
    throw failure{2, "this erases the actor's state, timers and parked messages for good, and a "
                     "workflow without its compensations: add "
                     "--yes, or see --dry-run"};
  auto client = options.make_client();
  const auto before = fetch_inspection(client, actor);
  const auto group = string_field(before.fields, "group");
  if (verb == "erase" && !caucus::parse_shard_name(group))
    throw failure{1, "only a named actor can be erased; caucus delete removes a placed group"};
  if (!options.is_dry_run)
    value_or_throw(
      client.post("/v1/groups/" + caucus::http::to_percent(group) + "/" + verb + "-actor",
                  {{"name", actor.name}}));
  if (options.as_json) {
    std::cout << caucus::printable_json(options.is_dry_run ? before.text
                                                           : fetch_inspection(client, actor).text)
              << '\n';
    return 0;
  }
  std::cout << (options.is_dry_run ? "would " + verb : verb + "d") << ' '
            << caucus::printable(options.actor)
            << (bool_field(before.fields, "exists") ? "\n" : ", which had no state\n");
  if (options.is_dry_run)
    print_summary(before.fields);
  else if (verb == "erase" && bool_field(before.fields, "is_paused"))
    std::cout << "it stays paused until caucus resume\n";
  else if (verb == "resume" && before.fields.contains("blocked_messages"))
    print_blocked_messages(fetch_inspection(client, actor).fields, "still blocked after crashes: ");
  return 0;
}

} // namespace caucus_tool
