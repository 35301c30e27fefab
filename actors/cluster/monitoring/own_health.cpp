#include "actors/cluster/monitoring/own_health.hpp"

#include "persistence/database/saved_states.hpp"
#include "persistence/disk/scratch_files.hpp"
#include "raft/newcomer.hpp"

namespace caucus::cluster {

health_page read_own_health(const cluster_context& context, replica_table::position after) {
  constexpr size_t page_bytes_max = size_t{48} << 10; // A page holds up the links only briefly.
  const auto& node = context.node;
  const auto certificate = context.peers.links->certificate_state();
  return {.host = {.storage = context.peers.past->own().value(),
                   .has_replaced_disk = bool{context.peers.past->replaces()},
                   .has_room_for_log = context.storage.room.takes_entries(),
                   .has_room_for_files = context.storage.room.has_room_for_files(),
                   .is_stopping = context.reports.led.has_begun() || node.is_stopping,
                   .has_reserved_stop = context.copy->all()->reservations.contains(context.self()),
                   .has_expired_certificate = certificate && certificate->has_expired,
                   .is_tls_optional = node.options.tls_optional,
                   .is_checking_database = context.storage.states->tables->is_checking(),
                   .connected = context.peers.registry->connected()},
          .stuck = context.reports.replicas.stuck(),
          .replicas = context.reports.replicas.read(after, page_bytes_max),
          .wall_ns = node.environment->wall_clock_ns()};
}

void report_stored_replica(report_context& reports, const persistence::recovered_group& stored) {
  const auto& name = stored.descriptor.name;
  replica_facts facts{.generation = stored.descriptor.generation,
                      .term = stored.hard.term.value(),
                      .has_entries = bool{stored.last},
                      .has_vote = stored.hard.voted_for != raft::forgotten_vote};
  if (stored.damaged)
    facts.troubles = std::make_shared<const replica_facts::trouble>(
      replica_facts::trouble{replica_fault::of(*stored.damaged)});
  reports.replicas.set(name, std::move(facts));
  reports.unready.tell(name, unready_groups::lack::start);
}

void file_room_watch::look(const cluster_context& context, int64_t now_ns) {
  constexpr int64_t period_ns = 1'000'000'000;
  if (now_ns < next_look_ns_)
    return;
  next_look_ns_ = now_ns + period_ns;
  auto& node = context.node;
  const auto has_free = [&metrics = *node.metrics](uint64_t bytes) {
    return metrics.disk_size_bytes == 0 || metrics.disk_free_bytes >= bytes;
  };
  if (!has_free(storage_room::file_bytes_min))
    context.storage.room.note_no_room_for_file(0);
  auto& room = context.storage.room;
  if (!std::exchange(was_memory_full_, room.is_memory_full()) && was_memory_full_)
    node.log().error("event=memory_full action=\"make room on the disk; until then this node leads "
                     "no group and accepts no entries\"");
  if (const auto bytes = room.record_bytes_needed();
      bytes != 0 && has_free(bytes) && persistence::has_room_for(context.directory, bytes))
    room.note_room_for_records();
  const auto needed = room.file_bytes_needed();
  if (needed == 0)
    return;
  if (!std::exchange(has_warned_, true)) {
    node.log().error("event=no_room_for_files needed_bytes=" + std::to_string(needed)
                     + " action=\"make room on the disk for snapshots and the database; then the "
                       "node continues by itself\"");
  } else if (room.record_bytes_needed() == 0 && has_free(needed)
             && persistence::has_room_for(context.directory, storage_room::file_bytes_min)) {
    has_warned_ = false;
    room.note_room_for_files();
    node.log().info("event=room_for_files");
  }
}

} // namespace caucus::cluster
