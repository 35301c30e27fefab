#pragma once

#include "actors/context/node_metrics.hpp"
#include "actors/interfaces/caller.hpp"
#include "base/ring.hpp"
#include "raft/ready.hpp"

#include <optional>

namespace caucus {

/// The callers of one replica: first by request, while it isn't known whether their commands find a
/// place in the log; then by that place, until the entry's fate is known there.
class pending_proposals {
public:
  struct proposal {
    caller who;
    int64_t deadline_ns = 0; ///< Monotonic.
    uint64_t session = 0;
    uint64_t sequence = 0;
    int64_t asked_ns = 0; ///< When it came; monotonic.
  };

  /// Requests are numbered by the node's start as well: a leader's late answer to what an earlier
  /// life asked would else be taken for that to another command. `counts` outlives this: of all
  /// that is answered here.
  pending_proposals(boot_count boot, outcome_counts& counts)
    : first_request_{boot.value() << 32 | 1}, counts_{counts} {}

  [[nodiscard]] bool is_empty() const noexcept { return unplaced_.empty() && placed_.empty(); }
  /// For a replica that falls asleep: its queues own no memory until the next caller comes.
  void release_if_empty() noexcept;
  void prefetch() const noexcept {
    unplaced_.prefetch();
    placed_.prefetch();
  }

  request_id add(proposal added);

  /// The proposal has a place; `applied` is what the machine was given so far: a place at or below
  /// it comes too late to know.
  void place(request_id request, raft::entry_id where, index_t applied);
  /// It never gets a place: it was refused, or is no command.
  void answer(request_id request, outcome result);

  /// The entry is committed here: its caller waits for the machine now, and callers whose entries
  /// can no longer commit are told that they weren't executed.
  std::optional<proposal> settle(raft::entry_id committed);

  /// Unknown for those whose entries come after `index`: of them we may never hear.
  void abandon_after(index_t index);
  /// A snapshot that ends here was put in the log's place: what became of those who wait for it
  /// nobody here learns.
  void pass(index_t upto);

  /// Unknown for those whose deadline passed: their entries may still commit.
  void expire(int64_t now_ns);
  void cancel(const caf::strong_actor_ptr& asker, uint64_t session, uint64_t sequence);
  /// Everybody. Nobody may be told `not_executed`: who has no place here may have been forwarded to
  /// a leader who has one for him.
  void answer_all(const outcome& told);

private:
  struct placed_proposal {
    raft::entry_id where;
    proposal what;
  };

  void tell(caller& who, outcome result);
  void forget_answered_front();
  template <class F>
  void for_each(F&& visit);

  uint64_t first_request_;
  outcome_counts& counts_;
  ring<proposal> unplaced_;              ///< Request first_request_ + position.
  ring<placed_proposal> placed_;         ///< Ascending by index.
  int64_t next_deadline_ns_ = INT64_MAX; ///< No deadline is earlier.
};

} // namespace caucus
