// Another part of machine_host: it takes views of the state, and loads snapshots.

#include "actors/group/machine_host.hpp"
#include "actors/workers/thrown.hpp"

namespace caucus {

void machine_host::on_take_view(machine_take_view asked) {
  group_view view{applied_, wall_ns_, std::shared_ptr<const machine_image>{},
                  calls_ && !calls_->difference.empty()};
  const bool is_done = guarded([&] {
    worker::step_aside();           // Perhaps it copies the whole state.
    if (kept_ && *kept_ > applied_) // Its state is of an index that the session table hasn't seen.
      view.image = error{errc::machine_failed, "the machine is still ahead of the replay"};
    else if (monitor_.awaits_check())
      view.image = error{errc::machine_failed, "the machine is still replaying its log"};
    else if (asked.may_save && belongs_in_database())
      save_for(view);
    if (view.saved_bytes && !asked.needs_image)
      shard_->note_snapshot();
    else if (view.image)
      take_view(view);
  });
  if (is_done)
    send(how_.replica, std::move(view));
}

void machine_host::on_restore(const machine_restore& from) {
  guarded([&] {
    auto loaded = load(from);
    while (!loaded && loaded.reason().code == errc::no_space && from.await_room
           && from.await_room())
      loaded = load(from);
    if (how_.slot)
      how_.slot->beginning.reset();
    if (!loaded) {
      fail({loaded.reason().code, "loading the snapshot that ends at "
                                    + std::to_string(from.last.index.value()) + ": "
                                    + loaded.reason().what});
    } else {
      send(how_.replica, group_applied{applied_});
      begin_saving();
    }
    tell_listeners(); // Of what the snapshot has left out.
  });
}

// It changes nothing, so a failure concerns the snapshot alone.
void machine_host::take_view(group_view& into) {
  try {
    if (auto state = how_.machine->take_view())
      into.image = std::make_shared<const machine_image>(
        machine_image{.sessions = sessions_.save(), .state = std::move(state)});
  } catch (...) {
    into.image = error{errc::machine_failed, "taking a view threw: " + describe_thrown()};
  }
}

result<void> machine_host::load(const machine_restore& from) {
  worker::step_aside();
  const auto index = from.last.index;
  auto source = open_source(from);
  if (!source)
    return std::move(source).reason();
  const auto rule =
    kept_ ? raft::session_table::replies::may_be_lost : raft::session_table::replies::kept;
  auto sessions = read_sessions(**source, rule);
  if (!sessions)
    return std::move(sessions).reason();
  if (sessions->applied() != index)
    return error{errc::malformed,
                 "its sessions end at " + std::to_string(sessions->applied().value())};
  sessions_ = *std::move(sessions);
  if (calls_) {
    calls_->leader.stop();
    calls_->difference.clear();
    send_outcomes();
  }
  listeners_.miss(index.value() - std::min(applied_, index).value());
  applied_ = index;
  applied_term_ = from.last.term;
  wall_ns_ = from.wall_ns;
  if (kept_ && *kept_ >= index) { // What it has itself is newer (ADR 0010).
    how_.machine->pass({.index = index, .wall_ns = from.wall_ns, .is_replay = true});
    return {};
  }
  if (auto restored = how_.machine->restore(**source); !restored)
    return restored;
  std::byte beyond{};
  auto left = (*source)->read({&beyond, 1});
  if (!left)
    return std::move(left).reason();
  if (*left != 0)
    return error{errc::malformed, "the state machine didn't read the whole snapshot"};
  has_changed_over_ = shard_ != nullptr && shard_->has_changed_over();
  monitor_.after_restore(index, from.wall_ns);
  return {};
}

} // namespace caucus
