#include "apps/kv/metrics/metrics_page.hpp"

#include "base/hex.hpp"

#include <caf/send.hpp>

namespace kv {

namespace {

/// Like etcd, it counts each time that a leader is known after another one or none.
caucus::leader_listener::behavior_type
count_leader_changes(caucus::leader_listener::pointer /*self*/,
                     const std::shared_ptr<std::atomic<uint64_t>>& changes) {
  return {[changes, last = std::make_shared<uint64_t>(0)](const caucus::leader_changed& event) {
    if (std::exchange(*last, event.leader) != event.leader && event.leader != 0)
      ++*changes;
  }};
}

void write_store_metrics(caucus::metrics_writer& out, const store_about& about) {
  out.write("etcd_server_quota_backend_bytes", metric_kind::gauge, "The size limit of the store.",
            about.limits.bytes_max);
  out.write("etcd_mvcc_db_total_size_in_bytes", metric_kind::gauge,
            "The size of the store with its history.", database_bytes(about));
  // etcd's alert compares the two sizes to find fragmentation, which the store doesn't have.
  out.write("etcd_mvcc_db_total_size_in_use_in_bytes", metric_kind::gauge,
            "The same, because the store has no unused pages.", database_bytes(about));
  out.write("etcd_debugging_mvcc_keys_total", metric_kind::gauge, "The number of keys.",
            about.keys);
  out.write("etcd_debugging_mvcc_current_revision", metric_kind::gauge, "The newest revision.",
            static_cast<uint64_t>(about.revision));
  out.write("etcd_debugging_mvcc_compact_revision", metric_kind::gauge,
            "The oldest readable revision.", static_cast<uint64_t>(about.compacted));
}

} // namespace

metrics_page::metrics_page(api_backend backend, caf::actor_system& system, caucus::node node,
                           const caucus::group_actor& group)
  : api_backend{std::move(backend)},
    listener_{system.spawn(count_leader_changes, leader_changes_)},
    node_{std::move(node)} {
  caf::anon_send(group, listener_);
}

void metrics_page::close() {
  caf::anon_send_exit(listener_, caf::exit_reason::user_shutdown);
  const std::lock_guard guard{mutex_};
  node_.reset();
}

std::string metrics_page::security_file_problems() {
  const std::lock_guard guard{mutex_};
  return node_ ? node_->security_file_problems() : "";
}

void metrics_page::serve(const caucus::http::exchange_ptr& exchange) {
  if (const auto& method = exchange->asked().method; method != "GET" && method != "HEAD")
    return exchange->answer({.status = 405, .type = "", .headers = {{"Allow", "GET"}}});
  const auto self = shared_from_this();
  ask<store_about>(
    store_->local,
    [self, exchange](const answer_origin&, const store_about& about) {
      self->answer(exchange, &about);
    },
    [self, exchange](const api_error&) { self->answer(exchange, nullptr); }, about_atom_v);
}

void metrics_page::answer(const caucus::http::exchange_ptr& exchange, const store_about* about) {
  const std::lock_guard guard{mutex_};
  if (!node_)
    return exchange->answer(error_response(stopping));
  caucus::metrics_writer out;
  write_server(out, about);
  write_node(out, node_->measurements());
  calls_->write(out);
  exchange->answer(
    {.type = "text/plain; version=0.0.4; charset=utf-8", .body = node_->metrics() + out.text()});
}

void metrics_page::write_node(caucus::metrics_writer& out, const caucus::node_measurements& now) {
  out.begin("etcd_disk_wal_fsync_duration_seconds", metric_kind::histogram,
            "The time to write a batch to the log durably.");
  out.add({}, now.log_sync_times);
  out.write("etcd_server_proposals_failed_total", metric_kind::counter,
            "Commands that weren't executed, or whose outcome is unknown.", now.failed_commands);
  out.begin("etcd_network_peer_sent_bytes_total", metric_kind::counter, "Bytes sent to the peer.");
  for (const auto& [peer, traffic] : now.peer_traffic)
    out.add({{"To", caucus::to_hex(peer.value())}}, traffic.sent_bytes);
  out.begin("etcd_network_peer_received_bytes_total", metric_kind::counter,
            "Bytes received from the peer.");
  for (const auto& [peer, traffic] : now.peer_traffic)
    out.add({{"From", caucus::to_hex(peer.value())}}, traffic.received_bytes);
  out.begin("etcd_network_peer_round_trip_time_seconds", metric_kind::histogram,
            "The round-trip time to the peer's machine, measured at each scrape.");
  std::erase_if(round_trips_, [&](const auto& x) { return !now.round_trips.contains(x.first); });
  for (const auto& [peer, time] : now.round_trips) {
    round_trips_[peer].observe(time);
    out.add({{"To", caucus::to_hex(peer.value())}}, round_trips_[peer].read());
  }
}

void metrics_page::write_server(caucus::metrics_writer& out, const store_about* about) const {
  const auto leader = cluster_->leader();
  out.write("etcd_server_has_leader", metric_kind::gauge, "1 if this node knows a leader.",
            leader != 0 ? 1 : 0);
  out.write("etcd_server_is_leader", metric_kind::gauge, "1 if this node leads.",
            leader == cluster_->origin().member ? 1 : 0);
  out.write("etcd_server_is_learner", metric_kind::gauge, "1 if this node is a learner.",
            cluster_->is_learner() ? 1 : 0);
  out.write("etcd_server_leader_changes_seen_total", metric_kind::counter,
            "The leader changes that this node has seen.", *leader_changes_);
  out.begin("etcd_server_version", metric_kind::gauge,
            "The version of etcd's API that the store reports.");
  out.add({{"server_version", api_version}}, 1);
  if (about != nullptr)
    write_store_metrics(out, *about);
}

} // namespace kv
