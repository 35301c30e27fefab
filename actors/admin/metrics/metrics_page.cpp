#include "actors/admin/metrics/metrics_page.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/metrics/actor_stats.hpp"
#include "actors/admin/metrics/process_metrics.hpp"
#include "actors/cluster/health/health_board.hpp"
#include "actors/peers/clock_errors.hpp"

namespace caucus {

namespace {

using enum metrics_writer::kind;

/// Bounds the number of series, because all groups of a node can be unhealthy at once.
constexpr size_t groups_named_max = 10;

std::string_view name_of(unready_groups::lack missing) {
  using enum unready_groups::lack;
  switch (missing) {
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

double unix_seconds(std::chrono::system_clock::time_point time) {
  return std::chrono::duration<double>{time.time_since_epoch()}.count();
}

void write_process(metrics_writer& out) {
  const auto now = process_metrics::read();
  out.begin("process_cpu_seconds_total", counter, "Time on processors.");
  out.add_seconds({}, now.cpu_seconds);
  if (now.resident_bytes)
    out.write("process_resident_memory_bytes", gauge, "Memory that the process takes.",
              *now.resident_bytes);
  if (now.open_files)
    out.write("process_open_fds", gauge, "Open file descriptors.", *now.open_files);
  out.write("process_max_fds", gauge, "How many may be open.", now.open_files_max);
}

void write_catalog(metrics_writer& out, const node_view& node) {
  const auto voters = catalog_voters::of(node);
  if (voters.all.empty())
    return;
  out.write("caucus_catalog_has_majority", gauge,
            "0: too few of the catalog's voters are connected and have their data.",
            voters.have_majority() ? 1 : 0);
  const auto unhealthy = unhealthy_groups::of(node);
  out.begin("caucus_placed_groups_troubled", gauge,
            "Placed groups of the whole cluster, open or closed, by their trouble.");
  out.add({{"trouble", "lost"}}, unhealthy.lost.count);
  out.add({{"trouble", "majority"}}, unhealthy.without_majority.count);
  out.add({{"trouble", "repair"}}, unhealthy.repairing.count);
  out.add({{"trouble", "deletion"}}, unhealthy.deleting.count);
  const auto at_risk = zone_risks::of(node, groups_named_max);
  out.write("caucus_groups_at_zone_risk", gauge,
            "Groups of the whole cluster that would lose their majority with one zone.",
            at_risk.count);
  out.begin("caucus_group_at_zone_risk", gauge, "Some of them, by name.");
  for (const auto& [group, zone] : at_risk.first)
    out.add({{"group", group}, {"critical_zone", zone}}, 1);
}

void write_health(metrics_writer& out, const cluster::health_board& board) {
  using enum health_state;
  const auto summary = board.summarize();
  out.write("caucus_groups_degraded", gauge,
            "Groups of the whole cluster that take commands, but survive fewer failures than they "
            "should.",
            summary.count(degraded));
  out.write("caucus_groups_unavailable", gauge,
            "Groups of the whole cluster that take no commands, and aren't lost.",
            summary.count(unavailable));
  out.write("caucus_groups_lost", gauge,
            "Groups of the whole cluster that need an operator, because too much data is gone.",
            summary.count(lost));
  out.begin("caucus_group_trouble", gauge, "Some of these groups, by name.");
  for (const auto health : {lost, unavailable, degraded})
    for (const auto& [group, verdict] : board.list(health, "", groups_named_max))
      out.add({{"group", group},
               {"health", to_string(health)},
               {"reason", verdict.reasons.empty() ? "" : verdict.reasons.front()}},
              1);
  out.write("caucus_health_is_complete", gauge,
            "0: the node is starting or has failed, so these counts may be wrong.",
            summary.is_complete ? 1 : 0);
}

void write_unready(metrics_writer& out, const unready_groups::summary& unready) {
  out.begin("caucus_groups_unready", gauge,
            "Groups that can't serve anybody here, by what they lack.");
  for (size_t i = 1; i < unready.by_lack.size(); ++i)
    out.add({{"lack", name_of(static_cast<unready_groups::lack>(i))}}, unready.by_lack.at(i));
  out.begin("caucus_group_unready", gauge, "Some of them, by name.");
  for (const auto& [group, missing] : unready.first)
    out.add({{"group", group}, {"lack", name_of(missing)}}, 1);
}

} // namespace

http::response metrics_page::answer(bool is_ready) {
  metrics_writer out;
  write_node(out, is_ready);
  write_groups(out);
  if (node_.health)
    write_health(out, *node_.health);
  write_catalog(out, node_);
  write_commands(out);
  write_actor_stats(out, node_);
  write_storage(out);
  write_process(out);
  return {.type = "text/plain; version=0.0.4; charset=utf-8", .body = out.text()};
}

void metrics_page::write_node(metrics_writer& out, bool is_ready) const {
  const auto& options = node_.options;
  out.begin("caucus_node_info", gauge, "Which node this is.");
  out.add({{"cluster", options.cluster},
           {"node", std::to_string(options.id.value())},
           {"version", CAUCUS_VERSION}},
          1);
  out.begin("caucus_start_time_seconds", gauge, "When the node started, since 1970.");
  out.add_seconds({}, unix_seconds(started_));
  out.write("caucus_node_ready", gauge, "1: the node can serve clients, as /readyz says.",
            is_ready ? 1 : 0);
  out.write("caucus_security_files_usable", gauge,
            "0: a file with certificates, keys, revocations or tokens can't be loaded again.",
            node_.security_state().files_problem.empty() ? 1 : 0);
  if (const auto certificate = node_.peers.links->certificate_state()) {
    out.begin("caucus_certificate_expiry_timestamp_seconds", gauge,
              "When the node's certificate ends, since 1970.");
    out.add_seconds({}, unix_seconds(certificate->valid_until));
    out.write("caucus_certificate_files_usable", gauge,
              "0: the TLS files have changed and can't be used.",
              certificate->files_problem.empty() ? 1 : 0);
  }
}

void metrics_page::write_groups(metrics_writer& out) {
  const auto scanned = scanner_.scan(node_.reports.board, std::chrono::steady_clock::now());
  out.write("caucus_groups_open", gauge, "Groups with a replica here.", node_.reports.board.size());
  out.write("caucus_groups_led", gauge, "Those that this node leads.", node_.reports.board.led());
  out.write("caucus_groups_awake", gauge, "Those that have something to do.",
            node_.routing.ticks.awake());
  write_unready(out, node_.reports.unready.look(groups_named_max));
  out.write("caucus_leader_changes_total", counter,
            "Changes of the leaders of groups, as seen here.",
            node_.context.metrics->leader_changes);
  out.begin("caucus_group_executed_total", counter,
            "Log entries executed here, of the groups that were the busiest lately.");
  for (const auto& group : scanned.busiest)
    out.add({{"group", group.name}}, group.executed);
  write_peers(out, scanned.lags);
}

void metrics_page::write_peers(metrics_writer& out, const std::map<node_id, uint64_t>& lags) const {
  auto peers = node_.peers.known.all();
  peers.erase(node_.options.id); // The list may include this node.
  // After this node has failed and disconnected, its list of connected peers is stale.
  if (node_.peers.hung_up_ns != 0)
    peers.clear();
  const auto name = [](node_id x) { return std::to_string(x.value()); };
  out.begin("caucus_peer_connected", gauge, "1: there is a connection to this node.");
  for (const auto& [peer, known] : peers)
    out.add({{"peer", name(peer)}}, known.is_connected ? 1 : 0);
  out.begin("caucus_peer_round_trip_seconds", gauge,
            "To the peer's machine and back, as the operating system measures it.");
  for (const auto& [peer, time] : node_.peers.links->round_trips())
    out.add_seconds({{"peer", name(peer)}}, std::chrono::duration<double>{time}.count());
  out.write("caucus_foreign_nodes", gauge, "Nodes of a second cluster that try to connect.",
            node_.peers.foreign.list(node_.context.lasting_ns()).size());
  out.begin("caucus_clock_error_seconds", gauge, "How far the wall clock is ahead of most others.");
  const std::chrono::nanoseconds clock_error{
    measure_clock_errors(node_.peers).at(node_.options.id)};
  out.add_seconds({}, std::chrono::duration<double>{clock_error}.count());
  const auto traffic = node_.peers.links->traffic();
  out.begin("caucus_peer_sent_bytes_total", counter, "Bytes sent to the peer, without snapshots.");
  for (const auto& [peer, counted] : traffic)
    out.add({{"peer", name(peer)}}, counted.sent_bytes);
  out.begin("caucus_peer_received_bytes_total", counter,
            "Bytes received from the peer, without snapshots.");
  for (const auto& [peer, counted] : traffic)
    out.add({{"peer", name(peer)}}, counted.received_bytes);
  out.begin(
    "caucus_peer_lag_entries", gauge,
    "Log entries that the peer lacks, of the group led here where it is last and lacks most.");
  for (const auto& [peer, known] : peers) {
    const auto found = lags.find(peer);
    out.add({{"peer", name(peer)}}, found == lags.end() ? 0 : found->second);
  }
  out.begin(
    "caucus_messages_dropped_total", counter,
    "Messages between nodes that were dropped; those in: for lack of time, memory or group.");
  out.add({{"direction", "in"}}, node_.context.metrics->inbound_dropped);
  out.add({{"direction", "out"}}, node_.context.metrics->outbound_dropped);
  uint64_t errors = 0;
  for (const auto& [peer, count] : node_.context.metrics->frame_errors.all())
    errors += count;
  out.write("caucus_frame_errors_total", counter, "Connections ended by bytes that are no frame.",
            errors);
}

void metrics_page::write_commands(metrics_writer& out) const {
  const auto& measured = *node_.context.metrics;
  out.begin("caucus_commands_total", counter, "Commands given to groups on this node, by outcome.");
  using enum outcome_counts::ending;
  for (const auto& [name, ending_kind] :
       {std::pair{"committed", committed}, std::pair{"rejected", rejected},
        std::pair{"not_executed", not_executed}, std::pair{"unknown", unknown}})
    out.add({{"outcome", name}}, measured.outcomes.read(ending_kind));
  out.write("caucus_command_duration_seconds",
            "From a command's arrival at its group on this node until it is executed and answered.",
            measured.commands);
  out.write("caucus_apply_duration_seconds", "Executing a batch of committed commands.",
            measured.applies);
  out.write("caucus_waiting_bytes", gauge, "Size of the commands that wait for an answer.",
            node_.routing.uncommitted->used());
}

void metrics_page::write_storage(metrics_writer& out) const {
  const auto& measured = *node_.context.metrics;
  out.write("caucus_log_sync_duration_seconds", "Writing a batch of the log durably.",
            measured.log_sync_times);
  out.write("caucus_log_batches_total", counter, "Batches written to the log.",
            node_.context.metrics->log_batches);
  out.write("caucus_log_written_bytes_total", counter, "What groups appended to the log.",
            node_.context.metrics->log_bytes);
  out.write("caucus_log_file_bytes", gauge, "What the log takes on the disk.",
            measured.log_file_bytes);
  out.write("caucus_disk_has_room", gauge, "0: the log can't grow, and the node takes no entries.",
            node_.room.is_there() ? 1 : 0);
  out.write("caucus_disk_has_room_for_files", gauge, "0: snapshots or the database find no room.",
            node_.room.has_room_for_files() ? 1 : 0);
  if (measured.disk_size_bytes == 0)
    return;
  out.write("caucus_disk_free_bytes", gauge, "Room on the data directory's file system.",
            measured.disk_free_bytes);
  out.write("caucus_disk_size_bytes", gauge, "Size of that file system.", measured.disk_size_bytes);
}

} // namespace caucus
