#pragma once

#include "actors/context/node_context.hpp"
#include "actors/storage/storage_context.hpp"
#include "actors/storage/sync_thread.hpp"
#include "actors/workers/on_worker.hpp"
#include "persistence/log/wal.hpp"

#include <array>
#include <deque>
#include <map>

namespace caucus {

/// The only one who writes the log. Everything that queued up during one sync goes into the next
/// batch: the first append of a batch sends itself a flush, which comes behind all that is already
/// queued. Runs on a thread of its own because writes block, and some syncs; with such a thread it
/// leaves the syncs of plain batches to two more, so that a large batch is written and its sync
/// begins while the one before is synced (docs/adr/0014).
class wal_writer final : public on_worker<wal_writer_actor::base> {
public:
  wal_writer(caf::actor_config& cfg, spelling::run_queue* home,
             std::shared_ptr<persistence::wal> log, node_context_ptr node,
             storage_context_ptr storage);

  wal_writer_actor::behavior_type make_behavior() override;
  const char* name() const override { return "wal_writer"; }
  void on_exit() override;

private:
  /// A batch this large is written at once, though more may be queued: it bounds memory and
  /// latency.
  static constexpr size_t batch_bytes_target = 4 << 20;
  /// A smaller one waits for a sync that is under way: merged with what comes meanwhile it costs
  /// less (measured: docs/adr/0014).
  static constexpr size_t overlapping_bytes_min = 64 << 10;

  /// Replicas that are told through one dispatcher, or each by itself if that is null.
  struct waiting_replicas {
    persisted_address dispatcher;
    dispatch_persisted persisted;
  };

  struct held_append {
    wal_append append;
    persisted_address dispatcher;
  };

  struct marked_replica {
    replica_actor replica;
    raft::entry_id last;
  };

  /// A step of collecting that isn't written yet.
  struct collecting {
    gc_actor asker;
    gc_carried told;
    bool has_staged = false;
  };

  /// Who waits for one commit.
  struct waiters {
    std::vector<waiting_replicas> replicas;
    std::vector<marked_replica> marked;
    std::vector<std::function<void()>> pinned;
  };

  void on_append_all(wal_append_all& turn);
  void on_append(wal_append& x);
  void pin(const wal_pin_peer& x);
  void release(const wal_release& x);
  void stage_or_hold(wal_append& x, const persisted_address& dispatcher);
  /// False if the append has to wait for room. Entries leave some to votes and to the catalog,
  /// which tells the node what it may delete.
  [[nodiscard]] bool make_room_for(const wal_append& x);
  /// Commits only what is large. The caller sees to a flush for the rest.
  void stage(wal_append& x, const persisted_address& dispatcher);
  void add_waiting(wal_append& x, const persisted_address& dispatcher);
  /// Goes on with what a full disk has held up.
  void take_held();
  void on_mark(const wal_mark& x);
  void stage(const wal_mark& x);
  void on_collect(const wal_collect& x);
  void arm();
  void arm_if_sync_is_due();
  void flush();
  /// Whether what is staged is worth a sync beside this thread, and there may be one now.
  [[nodiscard]] bool may_overlap() const;
  /// Writes what is staged and leaves its sync to another thread. False: nothing was done, it must
  /// be committed alone.
  bool begin_commit();
  /// Waits for the oldest sync that is under way.
  void end_commit();
  void end_commits_that_can();
  void end_all_commits();
  /// Writes and syncs on this thread. Precondition: no sync is under way.
  void commit_alone();
  /// Whether what is staged was written; if the disk is full, it stays.
  bool commit();
  void acknowledge(waiters told);
  /// What is for a moment when nobody waits.
  void look_ahead();
  void finish_collecting();
  void remove_given_up();
  /// Notes for the collector what went.
  result<void> retire_oldest();
  void answer_collector();
  /// Sets room aside for what comes, or tells that there is none.
  void reserve();
  /// At least a segment, and enough for the first append that waits.
  result<void> reserve_for_held();
  void tell_room(const result<void>& found);
  /// Again and again: somebody may delete the log of a running node.
  void confirm();
  /// What a start on a full disk left to be done.
  void save_postponed();
  /// Nothing that breaks in here may end the writer in silence: it fails with the reason.
  template <class F>
  void guarded(F&& work);
  void fail(error reason);

  std::shared_ptr<persistence::wal> log_;
  node_context_ptr node_;
  storage_context_ptr storage_;
  waiters waiting_; ///< For what is staged.
  /// What waits for room on the disk, in its order.
  std::deque<held_append> held_;
  std::map<group_id, size_t> held_counts_; ///< By group. Its later appends wait, too.
  std::deque<wal_mark> held_marks_;
  std::vector<wal_release> held_releases_; ///< Behind both.
  /// Commits whose syncs are under way, the oldest first, and who waits for each.
  std::deque<std::pair<persistence::wal_sync, waiters>> under_way_;
  /// Batch n is synced by n modulo their number. None: on a thread that others share.
  std::array<std::unique_ptr<sync_thread>, persistence::syncs_max> syncers_;
  uint64_t collected_ = 0; ///< The segment that is being collected.
  std::optional<collecting> collecting_;
  bool is_full_ = false; ///< The disk; a message to look again is under way.
  bool must_sync_ = false;
  bool is_armed_ = false;
  bool has_failed_ = false;
};

} // namespace caucus
