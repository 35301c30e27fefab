#include "actors/storage/snapshotter.hpp"

#include "actors/storage/diverged_state.hpp"
#include "actors/workers/thrown.hpp"
#include "persistence/database/saved_states.hpp"
#include "persistence/snapshots/snapshot_catalog.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// How long a rate limit keeps a transfer waiting at a time.
constexpr std::chrono::milliseconds pause{5};
constexpr int64_t second_ns = 1'000'000'000;
/// A stop waits no longer for one that is being made.
constexpr int64_t pause_ns_max = second_ns / 10;
constexpr size_t untold_max = 1024;
/// What a client is given at a time however low the rate limit is: it then waits the longer.
constexpr uint64_t read_bytes_min = uint64_t{16} << 10;

} // namespace

snapshotter::snapshotter(caf::actor_config& cfg, spelling::run_queue* home,
                         std::shared_ptr<const snapshot_store> store, uint64_t boot,
                         node_context_ptr node, storage_context_ptr storage, peer_context_ptr peers,
                         routing_context_ptr routing)
  : on_worker{cfg, home},
    store_{std::move(store)},
    node_{std::move(node)},
    storage_{std::move(storage)},
    peers_{std::move(peers)},
    routing_{std::move(routing)},
    last_transfer_{boot << 32},
    rate_{node_->options.snapshot_bytes_per_second},
    uids_{rng::mix(node_->options.id.value()) ^ rng::mix(boot)} {}

snapshotter_actor::behavior_type snapshotter::make_behavior() {
  return {
    [this](const snapshot_make& x) { on_make(x); },
    [this](snapshot_sync x) { on_sync(x); },
    [this](const snapshot_send& x) { on_send(x); },
    [this](const snapshot_read& x) { on_read(x); },
    [this](const snapshot_forget& x) { on_forget(x); },
    [this](const snapshot_forget_all& x) { on_forget_all(x.group); },
    [this](const snapshot_bulk& x) {
      std::visit([&](const auto& body) { on_body(x.from, x.message, body); }, x.message.body);
    },
    [this](const snapshot_peer_ready& x) { on_peer_ready(x.peer); },
    [this](const snapshot_peer_down& x) { on_peer_down(x.peer, x.reason); },
    [this](snapshot_go_on) {
      is_waiting_ = false;
      read_waiting();
      begin_waiting();
      advance_all({});
    },
    [this](snapshot_drop_unused) {
      is_looking_ = false;
      if (drop_unused())
        look_for_unused();
    },
  };
}

void snapshotter::on_exit() {
  awaiting_sync_.clear();
  sending_.clear();
  waiting_to_send_.clear();
  waiting_to_read_.clear();
  receiving_.clear();
  readings_ = {};
}

void snapshotter::on_make(const snapshot_make& x) {
  if (!x.plan.saved_bytes)
    return write_image(x);
  awaiting_sync_.push_back(x);
  on_sync({.can_wait = !x.plan.image});
}

void snapshotter::on_sync(snapshot_sync x) {
  const auto now = clock().now();
  if (x.can_wait) {
    const std::chrono::milliseconds delay{node_->options.snapshot_interval_ms / 2};
    if (!sync_due_ || *sync_due_ <= now) {
      sync_due_ = now + delay;
      scheduled_send(this, *sync_due_, snapshot_sync{});
    }
    return;
  }
  const auto durable = storage_->states->tables->sync();
  if (!durable)
    note_failure(durable.reason(), storage_->states->tables->room_needed());
  for (const auto& waiting : std::exchange(awaiting_sync_, {})) {
    const auto& plan = waiting.plan;
    if (!durable)
      send(waiting.replica, group_snapshot_made{durable.reason()});
    else if (!durable->contains(plan.group.id.value()))
      send(waiting.replica, group_snapshot_made{error{errc::io_failed, "the database has failed"}});
    else if (plan.image)
      write_image(waiting);
    else
      send(waiting.replica,
           group_snapshot_made{made_snapshot{
             {.at = plan.at, .wall_ns = plan.wall_ns, .is_in_database = true}, *plan.saved_bytes}});
  }
}

void snapshotter::write_image(const snapshot_make& x) {
  uint64_t written = 0;
  const auto make = [&]() -> result<made_snapshot> {
    try { // The application's code writes its state.
      const auto& plan = x.plan;
      const persistence::snapshot_uid uid{uids_.next() | 1};
      const auto pace = [&](uint64_t bytes) {
        written += bytes;
        keep_pace(bytes);
      };
      if (!plan.is_set_aside)
        return store_->make(plan, uid, pace);
      const auto kept = write_diverged_state(
        store_->directory(), store_->header_of(plan.group, plan.at, plan.wall_ns, uid), *plan.image,
        pace);
      return kept ? result{made_snapshot{}} : kept.reason();
    } catch (...) {
      return error{errc::machine_failed, "writing the state: " + describe_thrown()};
    }
  };
  auto made = make();
  if (!made)
    note_failure(made.reason(), std::max(written + written / 4, x.plan.saved_bytes.value_or(0)));
  else if (made->snapshot.is_small
           && !storage_->room.reserve_for_snapshot(made->snapshot.bytes.size()))
    made = error{errc::no_space, "the disk is full, and the log has no room for a snapshot"};
  send(x.replica, group_snapshot_made{std::move(made)});
}

void snapshotter::note_failure(const error& why, uint64_t file_bytes) {
  if (why.code == errc::no_space)
    storage_->room.note_no_room_for_file(file_bytes);
}

/// What is made loads the disk at the rate of transfers, too: at full speed it would hold up the
/// log's syncs.
void snapshotter::keep_pace(uint64_t bytes) {
  if (node_->is_stopping)
    throw std::runtime_error{"the node is stopping"};
  const auto& pause = node_->environment->pause;
  if (!pause)
    return;
  static_cast<void>(rate_.allowance(now_ns())); // Of the time before, only so much was saved up.
  rate_.spend(bytes);
  for (auto wait = rate_.wait_ns(now_ns()); wait > 0 && !node_->is_stopping; wait -= pause_ns_max)
    pause(std::chrono::nanoseconds{std::min(wait, pause_ns_max)});
}

void snapshotter::on_read(const snapshot_read& x) {
  waiting_to_read_.push_back(x);
  read_waiting();
}

/// Backups load the disk and the network as transfers do, and share their limit.
void snapshotter::read_waiting() {
  while (!waiting_to_read_.empty()) {
    const auto allowed = rate_.allowance(now_ns());
    if (allowed == 0) {
      go_on_later();
      return;
    }
    const auto next = std::move(waiting_to_read_.front());
    waiting_to_read_.pop_front();
    read(next, std::max(allowed, read_bytes_min));
  }
}

void snapshotter::read(const snapshot_read& x, uint64_t bytes_max) {
  auto bytes =
    readings_.read(*store_, x.group, index_t{x.what.index}, x.known, {x.what.offset, bytes_max},
                   persistence::snapshot_uid{uids_.next() | 1});
  if (bytes)
    rate_.spend(bytes->size());
  look_for_unused();
  if (bytes)
    x.who->answer(
      {.kind = outcome_kind::committed, .index = x.what.index, .reply = *std::move(bytes)});
  else
    x.who->answer(failed_outcome(errc::snapshot_failed, bytes.reason().what));
}

void snapshotter::on_forget_all(group_id group) {
  const auto is_its = [group](const auto& x) { return x.first.group == group; };
  std::erase_if(waiting_to_send_, is_its);
  if (std::erase_if(sending_, is_its) > 0)
    begin_waiting();
  receiving_.erase(group);
  // If the directory can't be read now, the next start removes the files.
  if (const auto files = persistence::snapshot_catalog::read(store_->directory()))
    for (const auto& name : files->of(group))
      on_forget({group, name.last});
}

void snapshotter::on_forget(const snapshot_forget& x) {
  std::vector<persistence::snapshot_name> names{{x.group, x.last}};
  if (x.spare_files > 0) {
    names.clear(); // If the directory can't be read now, the next snapshot removes the surplus.
    if (const auto files = persistence::snapshot_catalog::read(store_->directory()))
      names = files->surplus(x.group, x.last.index + 1, x.spare_files);
  }
  // Who is sending it has it open (N-05).
  if (auto gone = persistence::remove_snapshots(store_->directory(), names); !gone)
    node_->log().warning("event=snapshot_not_removed " + to_string(gone.reason()));
}

int64_t snapshotter::now_ns() {
  const auto now = clock().now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
}

void snapshotter::go_on_later() {
  if (std::exchange(is_waiting_, true))
    return;
  delayed_send(this, pause, snapshot_go_on{});
}

// -- connections ------------------------------------------------------------------

void snapshotter::tell(node_id to, transport::bulk_message what) {
  auto& waiting = untold_[to];
  if (!waiting.empty() || !peers_->links->send_bulk(to, what)) {
    if (waiting.size() < untold_max) // Else its peer reads nothing and asks all the same.
      waiting.push_back(std::move(what));
  } else {
    untold_.erase(to);
  }
}

void snapshotter::on_peer_ready(node_id peer) {
  for (auto& x : std::exchange(untold_[peer], {}))
    tell(peer, std::move(x));
  advance_all(peer);
}

void snapshotter::on_peer_down(node_id peer, const error& reason) {
  untold_.erase(peer);
  std::erase_if(waiting_to_send_, [&](const auto& x) { return x.first.to == peer; });
  for (auto& [_, incoming] : receiving_)
    if (incoming->comes_from(peer))
      suspend(*incoming);
  for (auto next = sending_.begin(); next != sending_.end();) {
    const auto which = next++;
    if (which->first.to == peer)
      end(which, ending::failed, to_string(reason));
  }
}

} // namespace caucus
