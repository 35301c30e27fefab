#pragma once

#include "actors/context/node_context.hpp"
#include "actors/group/command_listeners.hpp"
#include "actors/group/execution_monitor.hpp"
#include "actors/group/machine_roster.hpp"
#include "actors/group/machine_speed.hpp"
#include "actors/workers/on_worker.hpp"
#include "actors/workers/own_pace.hpp"
#include "base/prefetch.hpp"
#include "caucus/state_machine.hpp"
#include "raft/sessions.hpp"

#include <optional>

namespace caucus {

/// Runs a group's state machine: executes committed commands in order, each of a session once, and
/// answers their callers. On a worker away from consensus, where a slow machine delays only itself.
class machine_host final : public on_worker<machine_actor::base> {
public:
  struct setup {
    std::string group;
    std::unique_ptr<state_machine> machine;
    replica_actor replica;
    index_t replay_until; ///< Entries up to here were in the log when the replica started.
    std::set<raft::entry_id> skipped{}; ///< Commands that aren't executed: an operator has said so.
    std::shared_ptr<machine_roster::place> place = std::make_shared<machine_roster::place>();
    std::shared_ptr<node_metrics> metrics = std::make_shared<node_metrics>();
    execution_monitor::setup monitoring{};
  };

  machine_host(caf::actor_config& cfg, spelling::run_queue* home, setup how);

  machine_actor::behavior_type make_behavior() override;
  const char* name() const override { return "machine"; }
  void on_exit() override;
  resume_result resume(spelling::run_queue* host, size_t messages) override;

  /// If the actor is idle, claims it and moves `work` into it, in place of a `machine_apply`. The
  /// caller then has to `schedule` the actor.
  [[nodiscard]] bool try_take(machine_work& work);
  /// How long the taken work will probably take. Only for the holder of the claim.
  [[nodiscard]] machine_speed::duration expected_time() const noexcept {
    return speed_.expect(taken_ ? taken_->entries.size() : 0);
  }
  /// Asks the CPU to load what `try_take` needs. Any thread.
  void prefetch_for_taking() noexcept {
    prefetch_line(ctrl());
    prefetch_line(&mailbox());
    prefetch(&taken_);
  }
  /// Up to where the machine has executed. Any thread.
  [[nodiscard]] index_t executed() const noexcept {
    return index_t{executed_.load(std::memory_order_acquire)};
  }

private:
  static machine_actor::behavior_type shared_behavior();
  void on_apply(machine_work& batch);
  void on_query(machine_query& asked);
  void on_take_view();
  void on_restore(const machine_restore& from);
  void on_listen(const machine_listen& x);
  [[nodiscard]] bool should_read_ahead(size_t requests) const noexcept {
    return requests > 1 && !fault_ && traced_ != nullptr && traced_->is_disk_bound();
  }
  void apply_all(machine_work& batch);
  /// The whole batch at once: counting each command would cost more than many of them do.
  void measure(const machine_work& executed, caf::actor_clock::time_point began);
  outcome apply(const raft::entry& next);
  outcome execute(const raft::entry& next);
  /// Up to where the machine's state has everything.
  [[nodiscard]] index_t seen() const;
  void answer_all(std::vector<question>& due);
  [[nodiscard]] outcome answer(const shared_bytes& asked);
  void tell_status(machine_status& asked);
  /// What was executed, to those who have heard the last.
  void tell_listeners();
  [[nodiscard]] std::string describe() const;
  void take_view();
  result<void> load(const machine_restore& from);
  /// For the application's code: if it throws, the group is quarantined with the reason.
  template <class F>
  bool guarded(F&& work);
  /// Commands and queries: what runs again and again.
  template <class F>
  void paced(F&& work);
  void fail(error reason, bool is_of_command = false);
  /// Within a `catch` block. `is_unreadable`: the entry is valid, but not for this program.
  void fail_with_thrown(bool is_unreadable);

  std::optional<machine_work> taken_; ///< Comes before the messages in the mailbox.
  std::atomic<uint64_t> executed_{0}; ///< `applied_` after the last whole batch.
  setup how_;
  const traced_machine* traced_ = dynamic_cast<const traced_machine*>(how_.machine.get());
  std::optional<index_t> kept_; ///< The machine's own state on disk holds everything up to here.
  raft::session_table sessions_;
  execution_monitor monitor_{std::move(how_.monitoring), how_.group, *how_.machine,
                             how_.replay_until};
  own_pace pace_;
  machine_speed speed_;
  command_listeners listeners_;
  index_t applied_;
  std::optional<std::string> fault_; ///< Why nothing is executed any more.
  std::optional<index_t> executing_; ///< Now; left behind by a machine that throws.
  int64_t wall_ns_ = 0;              ///< Of the entry there.
  std::optional<std::pair<index_t, uint64_t>> digest_; ///< Of the state, when somebody last asked.
};

} // namespace caucus
