#pragma once

#include "actors/interfaces/traced_machine.hpp"
#include "actors/reports/trace_board.hpp"
#include "actors/storage/progress_file.hpp"
#include "raft/entry.hpp"

namespace caucus {

/// The replica must not go on with this program. The text says why, and what to do.
struct replay_refused : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Follows the entries that one machine executes. It publishes the machine's trace, checks that a
/// replay ends in the same state as before, and finds an entry that ends the process (ADR 0058).
class execution_monitor {
public:
  struct setup {
    uint64_t group_id = 0;
    std::shared_ptr<trace_board> traces{}; ///< Null: nothing is monitored.
    std::shared_ptr<progress_file> progress{};
    bool marks_replay = false; ///< The feature level allows writing to `progress`.
    std::function<void(const std::string&)> log_error{};
  };

  /// `group` and `machine` must outlive the calls.
  execution_monitor(setup how, const std::string& group, const state_machine& machine,
                    index_t replay_until);

  /// Throws `replay_refused` if the process has repeatedly ended in this entry.
  void before_command(index_t index, const shared_bytes& command) {
    if (index <= replay_until_ && how_.marks_replay)
      mark(index.value(), command);
  }
  /// Throws `replay_refused` if the entry has had another outcome in an earlier process.
  void after_entry(index_t index, int64_t wall_ns);
  void after_batch();
  void after_restore(index_t index, int64_t wall_ns);
  /// An operator has left out a command, which may change the outcome of the replay.
  void note_skip() noexcept { awaits_check_ = false; }
  void close();

  /// The replay hasn't reached the entry at which it is checked. A snapshot would make a wrong
  /// state final.
  [[nodiscard]] bool awaits_check() const noexcept { return awaits_check_; }
  /// Whether an earlier process is known to have finished this entry.
  [[nodiscard]] bool was_executed(index_t index) const noexcept {
    return index.value() <= before_.finished_index;
  }

private:
  void mark(uint64_t index, const shared_bytes& command);
  void report_crashes(uint64_t index, const shared_bytes& command) const;
  void report_difference(uint64_t index) const;
  [[nodiscard]] const machine_trace* current_trace() const noexcept {
    return machine_ != nullptr && how_.traces ? machine_->trace() : nullptr;
  }

  const traced_machine* machine_; ///< Null for a user's own machine.
  trace_board::trace_ptr published_;
  index_t replay_until_;
  uint64_t marked_until_ = 0;
  bool awaits_check_ = false;
  bool is_difference_accepted_ = false;
  setup how_;
  const std::string& group_;
  machine_progress before_; ///< What earlier processes have recorded.
};

} // namespace caucus
