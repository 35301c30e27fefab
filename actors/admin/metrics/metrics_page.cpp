#include "actors/admin/metrics/metrics_page.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/metrics/metrics_process.hpp"
#include "actors/admin/status/actor_stats.hpp"

namespace caucus {

namespace {

using enum metrics_text::kind;

/// All of a node's groups may be in trouble at once.
constexpr size_t groups_named_max = 10;

std::string_view name_of(unready_groups::lack x) {
  using enum unready_groups::lack;
  switch (x) {
    case start: return "start";
    case leader: return "leader";
    case majority: return "majority";
    case service: return "service";
    case membership: return "membership";
    case state: return "state";
    case nothing: break;
  }
  return "";
}

double since_1970(std::chrono::system_clock::time_point x) {
  return std::chrono::duration<double>{x.time_since_epoch()}.count();
}

void tell_process(metrics_text& to) {
  const auto now = metrics_process::look();
  to.begin("process_cpu_seconds_total", counter, "Time on processors.");
  to.add_seconds({}, now.cpu_seconds);
  if (now.resident_bytes)
    to.tell("process_resident_memory_bytes", gauge, "Memory that the process takes.",
            *now.resident_bytes);
  if (now.open_files)
    to.tell("process_open_fds", gauge, "Open file descriptors.", *now.open_files);
  to.tell("process_max_fds", gauge, "How many may be open.", now.open_files_max);
}

void tell_catalog(metrics_text& to, const node_context& node) {
  const auto voters = catalog_voters::of(node);
  if (voters.all.empty())
    return;
  to.tell("caucus_catalog_has_majority", gauge,
          "0: too few of the catalog's voters are connected and have their data.",
          voters.have_majority() ? 1 : 0);
  const auto troubled = troubled_groups::of(node);
  to.begin("caucus_placed_groups_troubled", gauge,
           "Placed groups of the whole cluster, open or closed, by their trouble.");
  to.add({{"trouble", "lost"}}, troubled.lost.count);
  to.add({{"trouble", "majority"}}, troubled.without_majority.count);
  to.add({{"trouble", "repair"}}, troubled.repairing.count);
  to.add({{"trouble", "deletion"}}, troubled.deleting.count);
  const auto at_risk = zone_risks::of(node, groups_named_max);
  to.tell("caucus_groups_at_zone_risk", gauge,
          "Groups of the whole cluster that would lose their majority with one zone.",
          at_risk.count);
  to.begin("caucus_group_at_zone_risk", gauge, "Some of them, by name.");
  for (const auto& [group, zone] : at_risk.first)
    to.add({{"group", group}, {"critical_zone", zone}}, 1);
}

void tell_unready(metrics_text& to, const unready_groups::summary& unready) {
  to.begin("caucus_groups_unready", gauge,
           "Groups that can't serve anybody here, by what they lack.");
  for (size_t i = 1; i < unready.by_lack.size(); ++i)
    to.add({{"lack", name_of(static_cast<unready_groups::lack>(i))}}, unready.by_lack.at(i));
  to.begin("caucus_group_unready", gauge, "Some of them, by name.");
  for (const auto& [group, missing] : unready.first)
    to.add({{"group", group}, {"lack", name_of(missing)}}, 1);
}

} // namespace

http::response metrics_page::answer(bool is_ready) {
  metrics_text told;
  tell_node(told, is_ready);
  tell_groups(told);
  tell_catalog(told, node_);
  tell_commands(told);
  tell_actor_stats(told, node_);
  tell_storage(told);
  tell_process(told);
  return {.type = "text/plain; version=0.0.4; charset=utf-8", .body = told.text()};
}

void metrics_page::tell_node(metrics_text& to, bool is_ready) const {
  const auto& options = node_.options;
  to.begin("caucus_node_info", gauge, "Which node this is.");
  to.add({{"cluster", options.cluster},
          {"node", std::to_string(options.id.value())},
          {"version", CAUCUS_VERSION}},
         1);
  to.begin("caucus_start_time_seconds", gauge, "When the node started, since 1970.");
  to.add_seconds({}, since_1970(started_));
  to.tell("caucus_node_ready", gauge, "1: the node can serve clients, as /readyz says.",
          is_ready ? 1 : 0);
  if (const auto certificate = node_.links->certificate_state()) {
    to.begin("caucus_certificate_expiry_timestamp_seconds", gauge,
             "When the node's certificate ends, since 1970.");
    to.add_seconds({}, since_1970(certificate->valid_until));
    to.tell("caucus_certificate_files_usable", gauge,
            "0: the TLS files have changed and can't be used.",
            certificate->files_problem.empty() ? 1 : 0);
  }
}

void metrics_page::tell_groups(metrics_text& to) {
  const auto seen = survey_.look(node_.board, std::chrono::steady_clock::now());
  to.tell("caucus_groups_open", gauge, "Groups with a replica here.", node_.board.size());
  to.tell("caucus_groups_led", gauge, "Those that this node leads.", node_.board.led());
  to.tell("caucus_groups_awake", gauge, "Those that have something to do.", node_.ticks.awake());
  tell_unready(to, node_.unready.look(groups_named_max));
  to.tell("caucus_leader_changes_total", counter, "Changes of the leaders of groups, as seen here.",
          node_.metrics->leader_changes);
  to.begin("caucus_group_executed_total", counter,
           "Log entries executed here, of the groups that were the busiest lately.");
  for (const auto& x : seen.busiest)
    to.add({{"group", x.name}}, x.executed);
  tell_peers(to, seen.lags);
}

void metrics_page::tell_peers(metrics_text& to, const std::map<node_id, uint64_t>& lags) const {
  auto peers = node_.cluster.all();
  peers.erase(node_.options.id); // It may know its own place.
  if (node_.hung_up_ns != 0)     // Others know whether they are there.
    peers.clear();
  const auto name = [](node_id x) { return std::to_string(x.value()); };
  to.begin("caucus_peer_connected", gauge, "1: there is a connection to this node.");
  for (const auto& [peer, known] : peers)
    to.add({{"peer", name(peer)}}, known.is_connected ? 1 : 0);
  to.begin("caucus_peer_round_trip_seconds", gauge,
           "To the peer's machine and back, as the operating system measures it.");
  for (const auto& [peer, time] : node_.links->round_trips())
    to.add_seconds({{"peer", name(peer)}}, std::chrono::duration<double>{time}.count());
  to.begin(
    "caucus_peer_lag_entries", gauge,
    "Log entries that the peer lacks, of the group led here where it is last and lacks most.");
  for (const auto& [peer, known] : peers) {
    const auto found = lags.find(peer);
    to.add({{"peer", name(peer)}}, found == lags.end() ? 0 : found->second);
  }
  to.begin(
    "caucus_messages_dropped_total", counter,
    "Messages between nodes that were dropped; those in: for lack of time, memory or group.");
  to.add({{"direction", "in"}}, node_.inbound_dropped);
  to.add({{"direction", "out"}}, node_.metrics->outbound_dropped);
  uint64_t errors = 0;
  for (const auto& [peer, count] : node_.frame_errors.all())
    errors += count;
  to.tell("caucus_frame_errors_total", counter, "Connections ended by bytes that are no frame.",
          errors);
}

void metrics_page::tell_commands(metrics_text& to) const {
  const auto& measured = *node_.metrics;
  to.begin("caucus_commands_total", counter, "Commands given to groups on this node, by outcome.");
  using enum outcome_counts::ending;
  for (const auto& [name, how] :
       {std::pair{"committed", committed}, std::pair{"rejected", rejected},
        std::pair{"not_executed", not_executed}, std::pair{"unknown", unknown}})
    to.add({{"outcome", name}}, measured.outcomes.read(how));
  to.tell("caucus_command_duration_seconds",
          "From a command's arrival at its group on this node until it is executed and answered.",
          measured.commands);
  to.tell("caucus_apply_duration_seconds", "Executing a batch of committed commands.",
          measured.applies);
  to.tell("caucus_waiting_bytes", gauge, "Size of the commands that wait for an answer.",
          node_.uncommitted->used());
}

void metrics_page::tell_storage(metrics_text& to) const {
  const auto& measured = *node_.metrics;
  to.tell("caucus_log_sync_duration_seconds", "Writing a batch of the log durably.",
          measured.log_syncs);
  to.tell("caucus_log_batches_total", counter, "Batches written to the log.", node_.log_batches);
  to.tell("caucus_log_written_bytes_total", counter, "What groups appended to the log.",
          node_.log_bytes);
  to.tell("caucus_log_file_bytes", gauge, "What the log takes on the disk.",
          measured.log_file_bytes);
  to.tell("caucus_disk_has_room", gauge, "0: the log can't grow, and the node takes no entries.",
          node_.room.is_there() ? 1 : 0);
  if (measured.disk_size_bytes == 0)
    return;
  to.tell("caucus_disk_free_bytes", gauge, "Room on the data directory's file system.",
          measured.disk_free_bytes);
  to.tell("caucus_disk_size_bytes", gauge, "Size of that file system.", measured.disk_size_bytes);
}

} // namespace caucus
