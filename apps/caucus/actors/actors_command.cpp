// `caucus actors`: the kinds of named actors, their busiest shards, and undelivered messages.

#include "actors/shards/crash_limits.hpp"
#include "actors/shards/shard_names.hpp"
#include "apps/caucus/cluster/actor_stats.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/caucus/text/time_format.hpp"
#include "base/printable.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

constexpr size_t busiest_shown = 5;
constexpr size_t senders_shown = 10;
constexpr std::chrono::milliseconds sample_interval{500};

std::string format_mebibytes(int64_t bytes) {
  const auto tenths = (bytes * 10 + (1 << 19)) >> 20;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " MiB";
}

json summarize_kinds(const actor_stats& stats, const group_coverage& coverage) {
  std::map<std::string, std::map<std::string, int64_t>> sums;
  for (const auto& [kind, counts] : coverage.shards)
    sums[kind] = {{"all_shards", counts.second},
                  {"missing_shards", counts.second - counts.first},
                  {"shards", 0},
                  {"actors", 0},
                  {"memory_bytes", 0},
                  {"file_bytes", 0}};
  for (const auto& [name, group] : stats.groups) {
    if (!bool_field(group, "is_shard"))
      continue;
    auto& kind = sums[caucus::kind_of(name)];
    ++kind["shards"];
    kind["actors"] += int_field(group, "actors");
    kind["file_bytes"] += int_field(group, "file_bytes");
    kind["memory_bytes"] += stats.memory_bytes.at(name);
  }
  auto kinds = json::array();
  for (const auto& [name, numbers] : sums) {
    kinds.push_back(numbers);
    kinds.back()["kind"] = name;
  }
  return kinds;
}

/// The shards that executed the most commands between two samples that are `seconds` apart.
json find_busiest_shards(const actor_stats& before, const actor_stats& now, double seconds) {
  std::vector<json> shards;
  for (const auto& [name, group] : now.groups) {
    const auto earlier = before.groups.find(name);
    // A replica's counters start when it is opened, so both samples must come from the same node.
    if (earlier == before.groups.end() || earlier->second["node"] != group["node"])
      continue;
    const auto commands = int_field(group, "commands") - int_field(earlier->second, "commands");
    if (commands > 0)
      shards.push_back(
        {{"group", name},
         {"actors", int_field(group, "actors")},
         {"commands_per_second", std::llround(static_cast<double>(commands) / seconds)}});
  }
  std::ranges::stable_sort(shards, std::greater{}, [](const json& shard) {
    return int_field(shard, "commands_per_second");
  });
  shards.resize(std::min(shards.size(), busiest_shown));
  return shards;
}

json summarize_messages(const actor_stats& stats) {
  int64_t undelivered = 0;
  int64_t dead_letters = 0;
  int64_t held = 0;
  std::vector<json> senders;
  for (const auto& [name, group] : stats.groups) {
    undelivered += int_field(group, "undelivered");
    dead_letters += int_field(group, "dead_letters");
    held += bool_field(group, "is_held") && int_field(group, "undelivered") != 0 ? 1 : 0;
    if (int_field(group, "undelivered") != 0)
      senders.push_back({{"group", name},
                         {"undelivered", int_field(group, "undelivered")},
                         {"oldest_ms", int_field(group, "oldest_undelivered_ms")}});
  }
  std::ranges::stable_sort(senders, std::greater{},
                           [](const json& sender) { return int_field(sender, "oldest_ms"); });
  senders.resize(std::min(senders.size(), senders_shown));
  return {{"undelivered", undelivered},
          {"dead_letters", dead_letters},
          {"held_senders", held},
          {"oldest_senders", senders}};
}

void add_totals(json& summary, const actor_stats& stats) {
  for (const auto* field : {"timers", "paused_actors", "large_actors"}) {
    int64_t total = 0;
    for (const auto& [name, group] : stats.groups)
      total += int_field(group, field);
    summary[field] = total;
  }
  summary["slow_calls"] = stats.slow_calls;
  summary["crashed_calls"] = stats.crashed_calls;
  summary["paused"] = json::array();
  for (const auto& [name, group] : stats.groups)
    for (const auto& actor : array_field(group, "paused"))
      summary["paused"].push_back(actor);
}

void print_crashed_calls(const json& calls) {
  std::map<std::pair<std::string, std::string>, size_t> actors; // By kind and message.
  for (const auto& call : calls) {
    const auto actor = caucus::printable(string_field(call, "actor"));
    const auto message = caucus::printable(string_field(call, "message"));
    std::cout << "crashed call: " << message << " for " << actor << '\n';
    ++actors[{caucus::kind_of(actor), message}];
  }
  for (const auto& [key, count] : actors)
    if (count >= caucus::crashed_actors_max)
      std::cout << key.second << " fails for all actors of the kind " << key.first << '\n';
  if (!calls.empty())
    std::cout << "deploy a corrected program, or run caucus resume for each of these actors\n";
}

void print_totals(const json& summary) {
  for (const auto& call : summary["slow_calls"])
    std::cout << "slow handler: " << caucus::printable(string_field(call, "message")) << " for "
              << caucus::printable(string_field(call, "actor")) << " has run on node "
              << int_field(call, "node") << " for " << int_field(call, "running_ms") / 1000
              << " s\n";
  print_crashed_calls(summary["crashed_calls"]);
  if (summary["timers"] != 0)
    std::cout << "pending timers: " << summary["timers"] << '\n';
  if (summary["large_actors"] != 0)
    std::cout << "actors above half of the limit for a state: " << summary["large_actors"]
              << " (see actor_large in the logs)\n";
  if (summary["paused_actors"] != 0)
    std::cout << "paused actors: " << summary["paused_actors"] << " ("
              << caucus::printable(join_with_commas(summary["paused"])) << ")\n";
}

void print_actors(const json& summary, const group_coverage& coverage) {
  const auto number = [](const json& object, const char* field) {
    return std::to_string(int_field(object, field));
  };
  terminal_table kinds{{"KIND", "SHARDS", "ACTORS", "MEMORY", "FILES"}};
  for (const auto& kind : summary["kinds"]) {
    kinds.add({string_field(kind, "kind"), number(kind, "all_shards"), number(kind, "actors"),
               format_mebibytes(int_field(kind, "memory_bytes")),
               format_mebibytes(int_field(kind, "file_bytes"))});
    if (int_field(kind, "missing_shards") != 0)
      kinds.add_note("the cluster lacks " + number(kind, "missing_shards")
                     + " of its shards: restore them, or begin them empty");
    if (int_field(kind, "shards") + int_field(kind, "missing_shards")
        < int_field(kind, "all_shards"))
      kinds.add_note("these numbers are of " + number(kind, "shards")
                     + " shards; the others aren't open on any node that has answered");
  }
  std::cout << (kinds.is_empty() ? "no named actors\n" : kinds.text());
  terminal_table busiest{{"BUSIEST SHARD", "COMMANDS/S", "ACTORS"}};
  for (const auto& shard : summary["busiest_shards"])
    busiest.add({string_field(shard, "group"), number(shard, "commands_per_second"),
                 number(shard, "actors")});
  terminal_table senders{{"SENDER", "UNDELIVERED", "OLDEST"}};
  for (const auto& sender : summary["oldest_senders"])
    senders.add({string_field(sender, "group"), number(sender, "undelivered"),
                 format_duration(int_field(sender, "oldest_ms"))});
  for (const auto* table : {&busiest, &senders})
    if (!table->is_empty())
      std::cout << '\n' << table->text();
  std::cout << "\nundelivered messages: " << number(summary, "undelivered")
            << ", dead letters: " << number(summary, "dead_letters")
            << (summary["dead_letters"] != 0 ? " (see caucus dead-letters)\n" : "\n");
  print_totals(summary);
  if (summary["held_senders"] != 0)
    std::cout << "a backup holds the messages of " << number(summary, "held_senders")
              << " groups; if its tool has ended, that expires by itself\n";
  if (!coverage.warning().empty())
    std::cout << coverage.warning() << '\n';
  if (!summary["silent_nodes"].empty())
    std::cout << "no answer from these nodes: " << join_with_commas(summary["silent_nodes"])
              << '\n';
}

} // namespace

int run_actors(const cluster_options& options) {
  auto client = options.make_client();
  auto cluster = require_cluster_info(client);
  const auto start = std::chrono::steady_clock::now();
  const auto before = actor_stats::gather(client, cluster);
  std::this_thread::sleep_for(sample_interval);
  // By now, the cluster may know that an unresponsive node is gone.
  if (before.has_unqueried_replicas)
    cluster = require_cluster_info(client);
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;
  const auto now = actor_stats::gather(client, cluster);
  auto summary = summarize_messages(now);
  add_totals(summary, now);
  const auto coverage = group_coverage::gather(client, cluster, now);
  summary["kinds"] = summarize_kinds(now, coverage);
  summary["unavailable_groups"] = coverage.unavailable;
  summary["problem"] = coverage.warning();
  summary["busiest_shards"] = find_busiest_shards(before, now, elapsed.count());
  summary["silent_nodes"] = now.unresponsive_nodes;
  if (options.as_json)
    std::cout << caucus::printable_json(summary.dump()) << '\n';
  else
    print_actors(summary, coverage);
  return 0;
}

} // namespace caucus_tool
