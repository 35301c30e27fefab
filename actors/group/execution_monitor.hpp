#pragma once

#include "actors/interfaces/traced_machine.hpp"
#include "actors/reports/trace_board.hpp"
#include "actors/skips/execution_record.hpp"
#include "actors/storage/progress_file.hpp"
#include "raft/entry.hpp"

namespace caucus {

/// The replica must not go on with this program. The text says why, and what to do.
struct replay_refused : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Follows the entries that one machine executes. It publishes the machine's trace, checks that a
/// replay ends in the same state as before, and finds an entry that ends the process (ADR 0058).
/// It also holds the machine to the promises and decisions of `caucus skip` (ADR 0059).
class execution_monitor final : private call_guard {
public:
  struct setup {
    uint64_t group_id = 0;
    std::shared_ptr<trace_board> traces{}; ///< Null: nothing is monitored.
    std::shared_ptr<progress_file> progress{};
    std::function<void(const std::string&)> log_error{};
    std::shared_ptr<skips::execution_record> record{};     ///< Null: no call can be skipped.
    std::function<void(std::chrono::nanoseconds)> pause{}; ///< May be null.
  };

  /// `group` and `machine` must outlive the calls.
  execution_monitor(setup how, const std::string& group, state_machine& machine,
                    index_t replay_until);
  execution_monitor(const execution_monitor&) = delete;
  execution_monitor& operator=(const execution_monitor&) = delete;

  /// Throws `replay_refused` if the process has repeatedly ended in this entry, or the replica has
  /// promised not to execute it.
  void before_command(index_t index, int64_t wall_ns, const shared_bytes& command);
  /// Call this before anybody sees the outcome. Throws `replay_refused` if a promise was made
  /// meanwhile.
  void after_command();
  /// False if `after_entry` would only add a sample that a later entry of the batch replaces.
  [[nodiscard]] bool needs_entry(index_t index, index_t last_in_batch) const noexcept {
    const auto replaced_at = index + (uint64_t{2} << std::countr_zero(index.value()));
    return replaced_at > last_in_batch || index <= replay_until_ || !published_;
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
    return index.value() <= before_.finished_index
           || (how_.record && index.value() <= how_.record->finished());
  }

private:
  bool begin_call(uint64_t position) override;
  void mark(uint64_t index, const shared_bytes& command);
  void report_crashes(uint64_t index, const shared_bytes& command) const;
  void report_difference(uint64_t index) const;
  [[nodiscard]] const machine_trace* current_trace() const noexcept {
    return machine_ != nullptr && how_.traces ? machine_->trace() : nullptr;
  }

  traced_machine* machine_; ///< Null for a user's own machine.
  trace_board::trace_ptr published_;
  index_t replay_until_;
  uint64_t marked_until_ = 0;
  skips::handler_call call_; ///< Of the current command.
  skips::skip_map skips_;    ///< Of the current command, as they were when it began.
  bool awaits_check_ = false;
  bool is_difference_accepted_ = false;
  setup how_;
  const std::string& group_;
  machine_progress before_; ///< What earlier processes have recorded.
};

} // namespace caucus
