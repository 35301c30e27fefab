#include "actors/admin/metrics/actor_stats.hpp"

#include "actors/admin/http/json_body.hpp"
#include "actors/admin/status/destination_report.hpp"
#include "actors/cluster/records/records.hpp"
#include "actors/shards/shard_names.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

bool is_led_here(const node_view& node, const std::string& group) {
  const auto replica = node.reports.board.find(group);
  return replica && replica->leader == node.options.id.value();
}

void write_destination_stats(metrics_writer& out, const node_view& node) {
  using figures = destination_report::figures;
  const auto report = destination_report::of(node);
  const auto write = [&](const char* name, const char* help, auto figures::*value) {
    out.begin(name, metrics_writer::kind::gauge, help);
    for (const auto& [destination, calls] : report.by_name)
      out.add({{"destination", destination}}, uint64_t{calls.*value});
  };
  write("caucus_calls_waiting", "Unfinished outside calls of the groups led here.",
        &figures::waiting);
  write("caucus_calls_failing", "Unfinished outside calls with a failed attempt.",
        &figures::failing);
  write("caucus_calls_held", "Outside calls that are held after a restore.", &figures::held);
  write("caucus_calls_unconfigured", "Outside calls whose destination this node lacks.",
        &figures::unconfigured);
  write("caucus_destination_paused", "1 if an operator has paused the destination.",
        &figures::is_paused);
}

void write_comparison_stats(metrics_writer& out, const node_view& node) {
  uint64_t compared = 0;
  uint64_t disputed = 0;
  for (const auto& [group, trace] : node.reports.traces->all()) {
    compared += trace->is_comparable ? 1 : 0;
    disputed += trace->is_disputed ? 1 : 0;
  }
  out.write("caucus_replicas_not_compared", metrics_writer::kind::gauge,
            "Replicas here whose states aren't being compared with those of other nodes.",
            std::max<uint64_t>(node.reports.board.size(), compared) - compared);
  out.write("caucus_replicas_disputed", metrics_writer::kind::gauge,
            "Replicas here that differ from others while no state has a majority.", disputed);
  out.write("caucus_replaced_states_total", metrics_writer::kind::counter,
            "States that were replaced because they differed from those of other replicas.",
            node.context.metrics->replaced_states.load());
}

void write_crash_stats(metrics_writer& out, const node_view& node, int64_t wall_ns) {
  out.write("caucus_crashed_calls", metrics_writer::kind::gauge,
            "Calls in the shards here that fail because they have crashed a node.",
            uint64_t{node.reports.actors->crashed_calls(wall_ns).size()});
}

struct kind_totals {
  uint64_t actors = 0;
  uint64_t memory_bytes = 0;
  uint64_t file_bytes = 0;
  uint64_t large_actors = 0;
  uint64_t troubled_workflows = 0;
  uint64_t abandoned_stacks = 0;
};

} // namespace

std::string actor_stats_json(const node_view& node) {
  const auto wall_ns = node.context.environment->wall_clock_ns();
  auto groups = nlohmann::json::array();
  for (const auto& stats : node.reports.actors->all())
    groups.push_back({{"group", stats->group},
                      {"is_shard", stats->is_shard},
                      {"is_leader", is_led_here(node, stats->group)},
                      {"is_delivering", stats->is_delivering.load()},
                      {"is_held", stats->is_held.load()},
                      {"actors", stats->actors.load()},
                      {"commands", stats->commands.load()},
                      {"memory_bytes", stats->memory_bytes.load()},
                      {"file_bytes", stats->file_bytes.load()},
                      {"undelivered", stats->undelivered.load()},
                      {"oldest_undelivered_ms", stats->oldest_age_ns(wall_ns) / 1'000'000},
                      {"dead_letters", stats->dead_letters.load()},
                      {"timers", stats->timers.load()},
                      {"paused_actors", stats->paused_actors.load()},
                      {"paused", stats->paused_names()},
                      {"large_actors", stats->large_actors.load()}});
  auto slow_calls = nlohmann::json::array();
  for (const auto& x : node.reports.actors->slow_calls())
    slow_calls.push_back(
      {{"actor", x->actor}, {"message", x->message}, {"running_ms", x->running_ms()}});
  auto crashed_calls = nlohmann::json::array();
  for (const auto& x : node.reports.actors->crashed_calls(wall_ns))
    crashed_calls.push_back({{"actor", x.kind + "/" + x.actor}, {"message", x.message}});
  const nlohmann::json page{{"node", node.options.id.value()},
                            {"feature_level", node.peers.gate->level()},
                            {"groups", std::move(groups)},
                            {"slow_calls", std::move(slow_calls)},
                            {"crashed_calls", std::move(crashed_calls)}};
  return to_json_body(page);
}

void write_actor_stats(metrics_writer& out, const node_view& node) {
  constexpr auto gauge = metrics_writer::kind::gauge;
  const auto wall_ns = node.context.environment->wall_clock_ns();
  std::map<std::string, kind_totals> kinds;
  uint64_t undelivered = 0;
  uint64_t dead_letters = 0;
  uint64_t timers = 0;
  uint64_t paused = 0;
  int64_t oldest_ns = 0;
  for (const auto& stats : node.reports.actors->all()) {
    // Only leaders count, so that a sum over all nodes counts each group once.
    const bool is_led = is_led_here(node, stats->group);
    if (stats->is_shard) {
      auto& kind = kinds[kind_of(stats->group)];
      kind.actors += is_led ? stats->actors.load() : 0;
      kind.large_actors += is_led ? stats->large_actors.load() : 0;
      kind.troubled_workflows += is_led ? stats->troubled_workflows.load() : 0;
      kind.abandoned_stacks += stats->abandoned_stacks;
      kind.memory_bytes += stats->memory_bytes;
      kind.file_bytes += stats->file_bytes;
    }
    if (!is_led)
      continue;
    undelivered += stats->undelivered;
    dead_letters += stats->dead_letters;
    timers += stats->timers;
    paused += stats->paused_actors;
    oldest_ns = std::max(oldest_ns, stats->oldest_age_ns(wall_ns));
  }
  const auto by_kind = [&](const char* name, const char* help, uint64_t kind_totals::*value) {
    out.begin(name, gauge, help);
    for (const auto& [kind, totals] : kinds)
      out.add({{"kind", kind}}, totals.*value);
  };
  by_kind("caucus_actors", "Named actors in the shards that this node leads.",
          &kind_totals::actors);
  by_kind("caucus_actor_memory_bytes", "Memory of the states and messages of all shards here.",
          &kind_totals::memory_bytes);
  by_kind("caucus_actor_file_bytes", "Scratch files of all shards here.", &kind_totals::file_bytes);
  out.write("caucus_undelivered_messages", gauge,
            "Messages of the groups led here that their receivers haven't acknowledged.",
            undelivered);
  out.begin("caucus_oldest_undelivered_message_seconds", gauge, "The age of the oldest of these.");
  out.add_seconds({}, static_cast<double>(oldest_ns) / 1e9);
  out.write("caucus_dead_letters", gauge, "Dead letters of the groups led here.", dead_letters);
  by_kind("caucus_large_actors",
          "Named actors above half of the limit for a state, in the shards that this node leads.",
          &kind_totals::large_actors);
  by_kind(
    "caucus_troubled_workflows",
    "Workflows that are paused or have a failed compensation, in the shards that this node leads.",
    &kind_totals::troubled_workflows);
  by_kind("caucus_abandoned_workflow_stacks",
          "Functions of workflows that all shards here have dropped without unwinding them.",
          &kind_totals::abandoned_stacks);
  out.write("caucus_timers", gauge, "Pending timers of the groups led here.", timers);
  out.write("caucus_paused_actors", gauge, "Paused actors of the groups led here.", paused);
  write_crash_stats(out, node, wall_ns);
  write_comparison_stats(out, node);
  write_destination_stats(out, node);
}

} // namespace caucus
