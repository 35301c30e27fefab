// Another part of group_replica: which function handles which message.

#include "actors/group/group_replica.hpp"
#include "actors/workers/running.hpp"

namespace caucus {

caf::resumable::resume_result group_replica::resume(spelling::run_queue* host, size_t messages) {
  prefetch_object();
  prefetch_parts();
  const running now{*this};
  return replica_actor::base::resume(host, messages);
}

template <class Message, auto Handle>
auto group_replica::message_handler() {
  return [](Message x) {
    auto& self = running<group_replica>::actor();
    self.guarded([&] { (self.*Handle)(x); });
  };
}

template <class Message, auto Handle, class Answer>
auto group_replica::request_handler() {
  return [](Message x) -> caf::result<Answer> {
    message_handler<Message, Handle>()(x);
    return caf::delegated<Answer>{};
  };
}

replica_actor::behavior_type group_replica::shared_behavior() {
  using self = group_replica;
  // First what comes most often: CAF tries one after the other.
  static const replica_actor::behavior_type shared{
    request_handler<command&, &self::on_single_command, outcome>(),
    message_handler<group_received&, &self::on_received_batch>(),
    message_handler<const group_persisted&, &self::on_persisted>(),
    message_handler<group_flush, &self::on_flush>(),
    message_handler<group_outcomes&, &self::on_outcomes>(),
    message_handler<group_tick, &self::on_tick>(),
    request_handler<command_batch&, &self::on_command_batch, std::vector<outcome>>(),
    message_handler<const group_applied&, &self::on_applied>(),
    request_handler<query&, &self::on_query, outcome>(),
    request_handler<query_batch&, &self::on_query_batch, std::vector<outcome>>(),
    request_handler<const open_session&, &self::on_open_session, outcome>(),
    request_handler<const close_session&, &self::on_close_session, outcome>(),
    message_handler<const cancel&, &self::on_cancel>(),
    request_handler<const change_members&, &self::on_change_members, outcome>(),
    request_handler<const transfer_leadership&, &self::on_transfer, outcome>(),
    request_handler<const step_down&, &self::on_step_down, outcome>(),
    request_handler<const take_snapshot&, &self::on_take_snapshot, outcome>(),
    request_handler<const read_snapshot&, &self::on_read_snapshot, outcome>(),
    request_handler<members_request, &self::on_members, group_members>(),
    message_handler<const leader_listener&, &self::on_listener>(),
    message_handler<const group_listener&, &self::on_events_wanted>(),
    message_handler<const command_listener&, &self::on_commands_wanted>(),
    message_handler<group_log_read&, &self::on_log_read>(),
    message_handler<group_peer_down, &self::on_peer_down>(),
    message_handler<group_peer_up, &self::on_peer_up>(),
    message_handler<group_node_news, &self::on_node_news>(),
    message_handler<const group_found&, &self::on_found>(),
    message_handler<group_left_out, &self::on_left_out>(),
    message_handler<const group_view&, &self::on_view>(),
    message_handler<const group_snapshot_made&, &self::on_snapshot_made>(),
    message_handler<const group_snapshot_received&, &self::on_snapshot_received>(),
    message_handler<const group_snapshot_sent&, &self::on_snapshot_sent>(),
    message_handler<const group_snapshot_damaged&, &self::on_snapshot_damaged>(),
    message_handler<const group_marked&, &self::on_marked>(),
    message_handler<const group_make_snapshot&, &self::on_snapshot_wanted>(),
    message_handler<group_state_saved, &self::on_state_saved>(),
    message_handler<group_look_at_files, &self::on_look_at_files>(),
    message_handler<const group_reconfigured&, &self::on_reconfigured>(),
    message_handler<const group_compared&, &self::on_compared>(),
    message_handler<const group_final_snapshot&, &self::on_final_snapshot>(),
    [](status_request) -> caf::result<group_status> {
      running<self>::actor().on_status();
      return caf::delegated<group_status>{};
    },
    [](const group_fault& x) { running<self>::actor().on_fault(x); },
  };
  return shared;
}

} // namespace caucus
