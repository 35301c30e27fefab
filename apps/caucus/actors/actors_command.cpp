// `caucus actors`: the kinds of named actors, their busiest shards, and the messages under way.

#include "apps/caucus/actors/actor_stats.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/moment.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

constexpr size_t busiest_shown = 5;
constexpr size_t senders_shown = 10;
constexpr std::chrono::milliseconds sample_time{500};

std::string in_mebibytes(int64_t bytes) {
  const auto tenths = (bytes * 10 + (1 << 19)) >> 20;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " MiB";
}

json kinds_in(const actor_stats& stats, const group_coverage& coverage) {
  std::map<std::string, std::map<std::string, int64_t>> sums;
  for (const auto& [kind, counts] : coverage.shards)
    sums[kind] = {{"all_shards", counts.second},
                  {"missing_shards", counts.second - counts.first},
                  {"shards", 0},
                  {"actors", 0},
                  {"memory_bytes", 0},
                  {"file_bytes", 0}};
  for (const auto& [name, group] : stats.groups) {
    if (!truth_of(group, "is_shard"))
      continue;
    auto& kind = sums[name.substr(0, name.find('/'))];
    ++kind["shards"];
    kind["actors"] += number_of(group, "actors");
    kind["file_bytes"] += number_of(group, "file_bytes");
    kind["memory_bytes"] += stats.memory_bytes.at(name);
  }
  auto kinds = json::array();
  for (const auto& [name, numbers] : sums) {
    kinds.push_back(numbers);
    kinds.back()["kind"] = name;
  }
  return kinds;
}

json busiest_between(const actor_stats& before, const actor_stats& now, double seconds) {
  std::vector<json> shards;
  for (const auto& [name, group] : now.groups) {
    const auto earlier = before.groups.find(name);
    // Each replica counts since it was opened, so only the same one can be compared.
    if (earlier == before.groups.end() || earlier->second["node"] != group["node"])
      continue;
    const auto commands = number_of(group, "commands") - number_of(earlier->second, "commands");
    if (commands > 0)
      shards.push_back(
        {{"group", name},
         {"actors", number_of(group, "actors")},
         {"commands_per_second", std::llround(static_cast<double>(commands) / seconds)}});
  }
  std::ranges::stable_sort(shards, std::greater{},
                           [](const json& x) { return number_of(x, "commands_per_second"); });
  shards.resize(std::min(shards.size(), busiest_shown));
  return shards;
}

json messages_in(const actor_stats& stats) {
  int64_t undelivered = 0;
  int64_t dead_letters = 0;
  int64_t held = 0;
  std::vector<json> senders;
  for (const auto& [name, group] : stats.groups) {
    undelivered += number_of(group, "undelivered");
    dead_letters += number_of(group, "dead_letters");
    held += truth_of(group, "is_held") && number_of(group, "undelivered") != 0 ? 1 : 0;
    if (number_of(group, "undelivered") != 0)
      senders.push_back({{"group", name},
                         {"undelivered", number_of(group, "undelivered")},
                         {"oldest_ms", number_of(group, "oldest_undelivered_ms")}});
  }
  std::ranges::stable_sort(senders, std::greater{},
                           [](const json& x) { return number_of(x, "oldest_ms"); });
  senders.resize(std::min(senders.size(), senders_shown));
  return {{"undelivered", undelivered},
          {"dead_letters", dead_letters},
          {"held_senders", held},
          {"oldest_senders", senders}};
}

void print_actors(const json& all, const group_coverage& coverage) {
  const auto number = [](const json& x, const char* field) {
    return std::to_string(number_of(x, field));
  };
  page_table kinds{{"KIND", "SHARDS", "ACTORS", "MEMORY", "FILES"}};
  for (const auto& x : all["kinds"]) {
    kinds.add({text_of(x, "kind"), number(x, "all_shards"), number(x, "actors"),
               in_mebibytes(number_of(x, "memory_bytes")),
               in_mebibytes(number_of(x, "file_bytes"))});
    if (number_of(x, "missing_shards") != 0)
      kinds.add_note("the cluster lacks " + number(x, "missing_shards")
                     + " of its shards: restore them, or begin them empty");
    if (number_of(x, "shards") + number_of(x, "missing_shards") < number_of(x, "all_shards"))
      kinds.add_note("these numbers are of " + number(x, "shards")
                     + " shards; the others aren't open on any node that has answered");
  }
  std::cout << (kinds.is_empty() ? "no named actors\n" : kinds.text());
  page_table busiest{{"BUSIEST SHARD", "COMMANDS/S", "ACTORS"}};
  for (const auto& x : all["busiest_shards"])
    busiest.add({text_of(x, "group"), number(x, "commands_per_second"), number(x, "actors")});
  page_table senders{{"SENDER", "UNDELIVERED", "OLDEST"}};
  for (const auto& x : all["oldest_senders"])
    senders.add(
      {text_of(x, "group"), number(x, "undelivered"), duration(number_of(x, "oldest_ms"))});
  for (const auto* table : {&busiest, &senders})
    if (!table->is_empty())
      std::cout << '\n' << table->text();
  std::cout << "\nundelivered messages: " << number(all, "undelivered")
            << ", dead letters: " << number(all, "dead_letters")
            << (all["dead_letters"] != 0 ? " (see caucus dead-letters)\n" : "\n");
  if (all["held_senders"] != 0)
    std::cout << "a backup holds the messages of " << number(all, "held_senders")
              << " groups; if its tool has ended, that expires by itself\n";
  if (!coverage.warning().empty())
    std::cout << coverage.warning() << '\n';
  if (!all["older_nodes"].empty())
    std::cout << "these nodes run an older release: " << with_commas(all["older_nodes"]) << '\n';
  if (!all["silent_nodes"].empty())
    std::cout << "no answer from these nodes: " << with_commas(all["silent_nodes"]) << '\n';
}

} // namespace

int run_actors(const cluster_line& x) {
  auto nodes = x.open();
  const auto began = std::chrono::steady_clock::now();
  const auto before = actor_stats::gather(nodes);
  std::this_thread::sleep_for(sample_time);
  const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - began;
  const auto now = actor_stats::gather(nodes);
  auto all = messages_in(now);
  const auto coverage = group_coverage::gather(nodes);
  all["kinds"] = kinds_in(now, coverage);
  all["unavailable_groups"] = coverage.unavailable;
  all["older_nodes"] = now.older_nodes;
  all["busiest_shards"] = busiest_between(before, now, passed.count());
  all["silent_nodes"] = now.silent_nodes;
  if (x.as_json)
    std::cout << printable_json(all.dump()) << '\n';
  else
    print_actors(all, coverage);
  return 0;
}

} // namespace caucus_tool
