#include "actors/storage/wal_writer.hpp"

#include "base/assert.hpp"

namespace caucus {

namespace {

/// Until a full disk is looked at again.
constexpr std::chrono::milliseconds full_pause{500};

} // namespace

wal_writer::wal_writer(caf::actor_config& cfg, spelling::run_queue* home,
                       std::shared_ptr<persistence::wal> log, node_context_ptr node,
                       storage_context_ptr storage)
  : on_worker{cfg, home},
    log_{std::move(log)},
    node_{std::move(node)},
    storage_{std::move(storage)} {
  if (this->home() == nullptr)
    return;
  const auto self = caf::actor_cast<caf::weak_actor_ptr>(ctrl());
  for (auto& syncer : syncers_)
    syncer = std::make_unique<sync_thread>([self, told = node_->metrics](auto took) {
      told->log_sync_times.observe(took);
      if (auto writer = caf::actor_cast<wal_writer_actor>(self))
        caf::anon_send(writer, wal_flush{});
    });
}

void wal_writer::on_exit() {
  // Here, not with the last reference: that may be held by one of these threads.
  for (auto& syncer : syncers_)
    syncer.reset();
}

wal_writer_actor::behavior_type wal_writer::make_behavior() {
  send(this, wal_reserve{});
  send(this, wal_confirm{});
  return {
    [this](wal_append_all& turn) { guarded([&] { on_append_all(turn); }); },
    [this](wal_append& x) { guarded([&] { on_append(x); }); },
    [this](const wal_describe& x) {
      guarded([&] {
        if (x.changes_members)
          log_->add_new_beginning(x.group.group, x.group.members);
        else
          log_->add(x.group);
        must_sync_ = true;
        arm();
      });
    },
    [this](const wal_mark& x) { guarded([&] { on_mark(x); }); },
    [this](const wal_pin_peer& x) { guarded([&] { pin(x); }); },
    [this](const wal_release& x) { guarded([&] { release(x); }); },
    [this](const wal_usage& x) {
      gc_usage told{log_->usage(), {}};
      if (!storage_->room.is_there() && told.usage.can_collect())
        told.holders = log_->holders_of_oldest();
      send(x.asker, std::move(told));
    },
    [this](const wal_collect& x) { guarded([&] { on_collect(x); }); },
    [this](wal_flush) {
      is_armed_ = false;
      guarded([this] { flush(); });
    },
    [this](wal_reserve) {
      guarded([this] {
        reserve();
        take_held();
      });
    },
    [this](wal_confirm) { guarded([this] { confirm(); }); },
    [this](wal_close) {
      guarded([this] {
        end_all_commits();
        if (!has_failed_)
          commit_alone();
      });
      quit();
    },
  };
}

template <class F>
void wal_writer::guarded(F&& work) {
  if (has_failed_)
    return; // No acknowledgement after a failure (E-01).
  try {
    work();
  } catch (const std::exception& broken) {
    fail({errc::invariant_violated, std::string{"the log's writer: "} + broken.what()});
  }
}

void wal_writer::on_collect(const wal_collect& x) {
  end_all_commits();
  if (has_failed_)
    return;
  collecting next{.asker = x.asker};
  if (log_->oldest_segment() != collected_) {
    collected_ = log_->oldest_segment();
    next.told.holders = log_->holders_of_oldest();
  }
  const auto before = log_->staged_bytes();
  next.has_staged = true;
  if (x.content)
    log_->carry(*x.content);
  else
    next.has_staged = log_->carry_metadata(x.bytes_max);
  next.told.bytes = log_->staged_bytes() - before;
  collecting_ = std::move(next);
  // What was moved needs no sync, for which commands would wait, and no batch of its own: its
  // segment goes only after a sync that comes later.
  must_sync_ = must_sync_ || !x.content;
  arm();
}

void wal_writer::finish_collecting() {
  if (!collecting_->has_staged)
    if (const auto retired = retire_oldest(); !retired && !has_failed_) // It is tried again.
      node_->log().warning("event=segment_not_removed reason=\"" + to_string(retired.reason())
                           + "\"");
  if (!has_failed_)
    answer_collector();
}

/// A full disk, so that the collector's step waits for its commit. What the log has said durably
/// that it doesn't need goes all the same, and may be the room that is missing.
void wal_writer::remove_given_up() {
  if (!collecting_)
    return;
  static_cast<void>(retire_oldest()); // It is tried again.
  if (!has_failed_ && collecting_->told.removed != 0)
    answer_collector();
}

result<void> wal_writer::retire_oldest() {
  const auto retired = log_->retire_oldest();
  if (!retired && log_->is_fenced())
    fail(retired.reason());
  if (!retired)
    return retired.reason();
  if (*retired == persistence::wal::retirement::removed) {
    collecting_->told.removed = collected_;
    collecting_->told.file = log_->take_removed();
  }
  return {};
}

void wal_writer::answer_collector() {
  auto step = *std::exchange(collecting_, std::nullopt);
  send(step.asker, std::move(step.told));
}

void wal_writer::arm() {
  if (is_armed_)
    return;
  is_armed_ = true;
  send(this, wal_flush{});
}

void wal_writer::flush() {
  end_commits_that_can();
  if (has_failed_ || (may_overlap() && begin_commit()))
    return;
  if (under_way_.empty()) // Else the end of a sync comes back to it.
    commit_alone();
}

bool wal_writer::may_overlap() const {
  return syncers_.front() && must_sync_ && !collecting_ && under_way_.size() < syncers_.size()
         && log_->staged_bytes() >= overlapping_bytes_min;
}

bool wal_writer::begin_commit() {
  auto begun = log_->begin_commit();
  if (!begun) {
    fail(begun.reason());
    return true;
  }
  if (!*begun)
    return false;
  node_->metrics->log_batches.fetch_add(1, std::memory_order_relaxed);
  must_sync_ = false;
  under_way_.emplace_back(**begun, std::exchange(waiting_, {}));
  syncers_[(*begun)->batch() % syncers_.size()]->begin(**begun);
  look_ahead();
  return true;
}

void wal_writer::end_commit() {
  auto [sync, told] = std::move(under_way_.front());
  under_way_.pop_front();
  auto ended = log_->end_commit(sync, syncers_[sync.batch() % syncers_.size()]->take());
  if (!ended) {
    fail(ended.reason());
    return;
  }
  node_->metrics->log_syncs.fetch_add(1, std::memory_order_relaxed);
  acknowledge(std::move(told));
}

void wal_writer::end_commits_that_can() {
  while (!under_way_.empty()
         && syncers_[under_way_.front().first.batch() % syncers_.size()]->has_ended())
    end_commit();
}

void wal_writer::end_all_commits() {
  while (!under_way_.empty())
    end_commit();
}

void wal_writer::commit_alone() {
  const bool is_idle = !must_sync_ && waiting_.replicas.empty() && waiting_.marked.empty()
                       && waiting_.pinned.empty() && log_->staged_bytes() == 0;
  if (!is_idle && !commit()) {
    remove_given_up();
    return;
  }
  acknowledge(std::exchange(waiting_, {}));
  if (collecting_)
    finish_collecting();
  look_ahead();
}

void wal_writer::look_ahead() {
  if (is_full_)
    storage_->room.set_log_bytes_left(log_->bytes_left());
  else if (log_->wants_reserve())
    reserve();
  if (auto prepared = log_->prepare(); !prepared)
    node_->log().warning("event=segment_not_prepared reason=\"" + to_string(prepared.reason())
                         + "\"");
}

bool wal_writer::commit() {
  const auto began = std::chrono::steady_clock::now();
  auto committed = log_->commit(must_sync_);
  if (!committed) {
    if (log_->is_fenced())
      fail(committed.reason());
    else
      tell_room(committed);
    return false;
  }
  node_->metrics->log_batches.fetch_add(1, std::memory_order_relaxed);
  if (std::exchange(must_sync_, false)) {
    node_->metrics->log_syncs.fetch_add(1, std::memory_order_relaxed);
    node_->metrics->log_sync_times.observe(std::chrono::steady_clock::now() - began);
  }
  return true;
}

void wal_writer::acknowledge(waiters told) {
  // Else the disk would wait for the replicas.
  const bool has_time = mailbox().empty() && !must_sync_ && told.pinned.empty();
  for (auto& [dispatcher, persisted] : told.replicas) {
    if (dispatcher.actor() && has_time)
      dispatcher.deliver(std::move(persisted));
    else if (dispatcher.actor())
      send(dispatcher.actor(), std::move(persisted));
    else
      for (const auto& x : persisted.all)
        send(x.replica, x.message);
  }
  for (const auto& x : told.marked)
    send(x.replica, group_marked{x.last});
  for (const auto& tell : told.pinned)
    tell();
}

void wal_writer::reserve() {
  is_full_ = false;
  auto found = reserve_for_held();
  if (!found && log_->is_fenced()) {
    fail(found.reason());
    return;
  }
  if (found) {
    flush(); // What waited for it; perhaps that needs more room still.
    save_postponed();
  } else {
    remove_given_up();
  }
  if (!is_full_ && !has_failed_)
    tell_room(found);
}

void wal_writer::save_postponed() {
  if (!log_->has_postponed())
    return;
  end_all_commits();
  if (has_failed_ || log_->staged_bytes() != 0)
    return;
  const auto saved = log_->save_postponed();
  if (!saved)
    fail(saved.reason());
  else if (!log_->has_postponed())
    node_->log().info(
      "event=damaged_groups_saved action=\"the log's old segments can be removed again\"");
}

/// Without room entries are refused, which leaves the rest of the segment to votes and to what
/// makes room again (E-05).
void wal_writer::tell_room(const result<void>& found) {
  const bool had_room = storage_->room.is_there();
  storage_->room.set_log_bytes_left(log_->bytes_left());
  if (had_room && !found)
    storage_->room.reset_snapshot_budget(node_->options.segment_bytes);
  storage_->room.tell(found ? std::string{} : found.reason().what);
  if (!found && !std::exchange(is_full_, true))
    delayed_send(this, full_pause, wal_reserve{});
  if (had_room && !found)
    node_->log().error("event=disk_full reason=\"" + found.reason().what
                       + "\" action=\"until there is room, this node leads no group and accepts no "
                         "entries; then it continues by itself\"");
  else if (!had_room && found)
    node_->log().info("event=disk_has_room");
}

void wal_writer::fail(error reason) {
  has_failed_ = true;
  waiting_ = {};
  held_.clear();
  held_counts_.clear();
  held_marks_.clear();
  under_way_.clear();
  collecting_.reset();
  send(node_->supervisor, node_wal_failed{std::move(reason)});
}

} // namespace caucus
