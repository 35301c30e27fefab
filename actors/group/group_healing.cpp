// Another part of group_replica: it replaces a state that differs from the majority's (ADR 0058).

#include "actors/group/group_replica.hpp"
#include "actors/group/machine_host.hpp"
#include "actors/storage/diverged_state.hpp"

namespace caucus {

void group_replica::on_compared(const group_compared& x) {
  if (!fault_ && healing_ == healing::awaiting_room && storage_->room.has_room_for_files()) {
    healing_ = healing::setting_aside;
    send(machine(), machine_take_view{});
  }
  if (fault_ || healing_ != healing::none || x.newest < state_loaded_at_)
    return;
  if (!difference_ && !x.difference.empty())
    node_->log().error(
      "group=" + how_.descriptor.name + " event=state_differs reason=\"" + x.difference
      + (leading_ && host_ != nullptr && host_->has_changed_over()
           ? R"(" action="none: it gets the leader's state")"
           : R"(" action="find the handler that has changed or isn't deterministic")"));
  if (x.difference.empty())
    difference_ = std::nullopt;
  else if (!difference_ || x.must_replace_state) // The first report names the earliest entry.
    difference_ = x.difference;
  // A snapshot that is being made would get mixed up with the copy.
  heals_after_snapshot_ = x.must_replace_state && snapshots_.is_making;
  hurry_sync();
  if (x.must_replace_state && !snapshots_.is_making && !how_.core.lacks_state()) {
    healing_ = healing::setting_aside;
    gauge_->lacks_state = true;
    send(machine(), machine_take_view{});
    step(raft::discard_state{});
  }
  report_facts();
}

void group_replica::set_aside(const group_view& x) {
  if (!x.image)
    return on_set_aside(x.image.reason());
  send(storage_->snapshots,
       snapshot_make{{named_group(), how_.core.boundary_at(x.index), x.wall_ns, *x.image, true},
                     replica_actor{this}});
}

void group_replica::on_set_aside(const result<made_snapshot>& made) {
  if (!made && made.reason().code != errc::no_space)
    return quarantine({made.reason().code,
                       *difference_ + ", and no copy of it can be kept: " + made.reason().what});
  healing_ = made ? healing::awaiting_snapshot : healing::awaiting_room;
}

void group_replica::end_healing(index_t loaded) {
  state_loaded_at_ = loaded;
  difference_ = std::nullopt;
  if (std::exchange(healing_, healing::none) == healing::none)
    return;
  ++how_.metrics->replaced_states;
  node_->log().warning("group=" + how_.descriptor.name
                       + " event=state_replaced index=" + std::to_string(loaded.value())
                       + " copies=*" + diverged_file_name(how_.descriptor.group));
}

} // namespace caucus
