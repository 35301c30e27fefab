#pragma once

#include "actors/interfaces/leader_work.hpp"
#include "actors/outcomes/outcome_machine.hpp"
#include "raft/sessions.hpp"

#include <deque>
#include <map>

namespace caucus::outcomes {

/// Runs a leader's commands in a draft of the shard, and makes the entries for their outcomes (ADR
/// 0079). It only predicts what will be committed: each replica decides by the entry's predecessor
/// and by its sessions whether an entry counts. Knows no actor, thread or clock.
class shard_leader {
public:
  /// `sessions` are those of the committed entries. An entry has at most `entry_bytes_max`.
  shard_leader(const outcome_machine& machine, const raft::session_table& sessions,
               size_t entry_bytes_max)
    : machine_{machine}, sessions_{sessions}, entry_bytes_max_{entry_bytes_max} {}

  void take(leader_work work);
  /// Whether a command is waiting, and the committed state allows it to run.
  [[nodiscard]] bool is_ready() const noexcept;
  /// Precondition: `is_ready`. After `run_abandoned`, another thread owns this object, and the
  /// command is still the next one.
  void run_next();
  [[nodiscard]] std::vector<leader_outcome> take_outcomes() { return std::exchange(outcomes_, {}); }

  /// An entry of any leader is committed.
  void on_committed(uint64_t id, bool has_counted);
  /// The next draft begins once the outcomes of this one are committed.
  void drop_draft();
  /// Refuses the waiting commands, and forgets what is under way.
  void stop();

private:
  /// What a session's uncommitted commands have done.
  struct session_ahead {
    uint64_t last_id = 0; ///< Of the last one's entry.
    sequence_t next{};
    std::map<std::string, sequence_t> deferrals{}; ///< The last command with each reason.
  };
  struct uncommitted_entry {
    uint64_t id = 0;
    index_t command{}; ///< 0 for a part that isn't the last.
    session_id session{};
  };

  void begin_round(const leader_round& next);
  void discard_uncommitted();
  void refuse_next();
  /// Whether its session would have the command executed, after those that are under way.
  [[nodiscard]] bool would_execute(const raft::command& x) const;
  [[nodiscard]] std::vector<std::string_view> unheard_deferrals(const raft::command& x) const;
  /// Answers the next command with entries that have this outcome.
  void finish_next(const draft::outcome& made);
  void answer_next(std::vector<shared_bytes> first_parts, shared_bytes payload);

  const outcome_machine& machine_;
  const raft::session_table& sessions_;
  const size_t entry_bytes_max_;
  const std::shared_ptr<handler_watch> watch_ = machine_.watch();

  leader_round round_;
  int64_t now_ns_ = 0;
  std::deque<leader_command> waiting_;
  std::vector<leader_outcome> outcomes_;

  std::shared_ptr<draft> draft_; ///< A late handler's thread shares it.
  apply_context last_run_{};
  uint64_t last_id_ = 0; ///< The predecessor of the draft's next entry.
  uint64_t entries_made_ = 0;
  std::deque<uncommitted_entry> uncommitted_;
  std::unordered_map<session_id, session_ahead> ahead_;
};

} // namespace caucus::outcomes
