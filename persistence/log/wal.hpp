#pragma once

#include "persistence/disk/file.hpp"
#include "persistence/log/log_reader.hpp"
#include "persistence/log/log_usage.hpp"
#include "persistence/log/wal_options.hpp"
#include "persistence/log/wal_recovery.hpp"
#include "persistence/log/wal_sync.hpp"
#include "persistence/records/carried.hpp"
#include "persistence/records/wal_identity.hpp"

namespace caucus::persistence {

struct opened_wal;

/// The node's one append-only log, shared by all its groups. One thread owns it; `reader()`s may be
/// used from others. Records are staged with `add…` into one batch, and `commit` writes it.
/// The directory must outlive it.
class wal {
public:
  /// Reads everything back, repairs a torn tail, counts this start durably. Refusals:
  /// `identity_mismatch` (nothing was written), `version_mismatch`, `wal_corrupt`,
  /// `invalid_option`, those of `accept`; each names the file and what to do.
  static result<opened_wal> open(directory& dir, wal_identity id, wal_options options = {},
                                 const recovery_progress& progress = {},
                                 const recovery_check& accept = {});
  ~wal();

  /// Stages what a group's core wants kept. A gap in the entries or a group that was never added is
  /// a broken invariant (S-41) and stages nothing; a deleted group's are dropped.
  /// `installed`: what `batch.snapshot` names, as for a mark. One record tells of it and begins the
  /// log anew: a start finds both or neither.
  void add(group_id group, const raft::persist_batch& batch,
           const kept_snapshot* installed = nullptr);
  /// A snapshot whose file is durable, or a small one with its bytes; the log is kept from
  /// `begins_after` on. Two are known: the newest, and the one there, else the next newest. Another
  /// one stages nothing.
  void add(group_id group, const snapshot_mark& mark);
  /// A group begins. Adding an equal one again stages nothing. As another replica, or if it is
  /// damaged, one that is there begins anew, and nothing is left of what it had.
  void add(const group_descriptor& group);
  /// It must not run, because of this, here or after any start, until it begins anew. What was
  /// added of it since it began is all that is left: older records aren't needed any more.
  void add_damage(group_id group, std::string reason);
  /// There is no room to save what is left of the group: it must not run, nothing stays staged, and
  /// all segments stay until `save_postponed` or the next start has done it.
  void postpone_damage(damaged_group x);
  /// Worth a call once there is room, with nothing staged and no sync under way. Reads the whole
  /// log.
  [[nodiscard]] bool has_postponed() const noexcept;
  result<void> save_postponed();
  void add_deleted(group_id group);
  /// What a start would find of a group that has nothing staged, except what `read_entries_of`
  /// adds.
  [[nodiscard]] recovered_group recall(group_id group) const;
  /// A group that is there begins with other members than it did: it is one of another cluster now.
  void add_new_beginning(group_id group, const membership::configuration& members);
  void add(const peer_identity& peer);
  void add_forgotten(node_id peer);
  /// Replaces an older one.
  void add(const membership::founding& x);

  /// Asks the CPU to load what `add` reads of the group.
  void prefetch(group_id group) const noexcept;

  [[nodiscard]] size_t staged_bytes() const noexcept;

  /// One write of everything staged and, if `must_sync`, one sync that covers it and all batches
  /// before. Where a new segment is needed and the disk has no room for one, `no_space`: nothing
  /// was written, all stays staged, and it may be tried again (E-05). After any other
  /// failure the log is fenced: this and every later call returns the same error, and nothing
  /// staged since the last success may be acknowledged (E-01 to E-03).
  result<void> commit(bool must_sync);
  [[nodiscard]] bool is_fenced() const noexcept;

  /// One write of everything staged; its sync is the caller's to run, while it goes on staging and
  /// begins the next commit: up to `syncs_max` are under way at once. Nothing, and all stays
  /// staged, if it takes more than that: a new segment or a descriptor that can't be had. Then
  /// `commit` does it, once no sync is under way; so does whatever else this class offers but
  /// staging, `reserve` and `prepare`. Precondition: something is staged.
  result<std::optional<wal_sync>> begin_commit();
  /// The oldest sync that is under way has ended so. Only then its batch can be read, may be
  /// acknowledged, and counts as durable, though a later one's sync ended before. If it failed the
  /// log is fenced, and neither of the two may be acknowledged.
  result<void> end_commit(const wal_sync& oldest, result<void> ended);
  [[nodiscard]] size_t syncs_under_way() const noexcept;

  /// Sets room aside for one more segment. `no_space` changes nothing: what is left of the current
  /// one is for votes and for what makes room. Other failures fence, as for `commit`.
  result<void> reserve();
  /// Whether there is nothing set aside, since a segment has begun.
  [[nodiscard]] bool wants_reserve() const noexcept;
  /// Sees to it that `bytes` more can be staged and committed, and that a quarter of a segment is
  /// left behind them. Fails like `reserve`.
  result<void> make_room(uint64_t bytes);
  /// How much can follow what is staged, if the disk gives the log no further blocks.
  [[nodiscard]] uint64_t bytes_left() const noexcept;

  /// What was committed can still be found by a start: nobody has deleted the log, or taken the
  /// directory. Else nothing more may be acknowledged.
  result<void> confirm();

  /// Makes a stretch of what was set aside ready to be written fast, in step with what was
  /// committed. Worth a call after each commit, once nobody waits. A failure concerns nothing that
  /// was committed.
  result<void> prepare();

  // For a collector of segments, which does all that takes time elsewhere. A segment goes once
  // nothing in it is needed: `carry_metadata` until nothing is left, `carry` what it read, `commit`
  // each, then `retire_oldest`.

  enum class retirement : uint8_t {
    nothing, ///< Something in the oldest segment is needed.
    waiting, ///< The log has to say durably that it isn't: after the next `commit` with a sync.
    removed, ///< One segment is gone, durably.
  };

  [[nodiscard]] log_usage usage() const;
  /// The groups that need the oldest segment for entries or small snapshots, the largest first.
  [[nodiscard]] std::vector<log_usage::holder> holders_of_oldest() const;
  [[nodiscard]] uint64_t oldest_segment() const noexcept;
  /// There are older segments than the newest, and they may go.
  [[nodiscard]] bool can_collect() const noexcept;
  /// Stages again what the oldest segment has besides entries and small snapshots, about
  /// `bytes_max` of it. False: that was all.
  bool carry_metadata(size_t bytes_max);
  /// Stages what of it is still current and still there: nothing, if the group went on meanwhile.
  void carry(const carried& x);
  /// Does one thing towards removing the oldest segment.
  result<retirement> retire_oldest();
  /// The file of the segment that was removed last, with its blocks: to give back tens of MiB takes
  /// long, and holds up other files' syncs. Null: it was taken, or its blocks have gone.
  [[nodiscard]] std::unique_ptr<file> take_removed();

  /// Entries can be read once their `commit` has returned.
  [[nodiscard]] std::shared_ptr<log_reader> reader() const;

private:
  struct state;

  explicit wal(std::unique_ptr<state> opened);

  std::unique_ptr<state> state_;
};

struct opened_wal {
  std::unique_ptr<wal> log;
  wal_recovery recovery;
};

} // namespace caucus::persistence
