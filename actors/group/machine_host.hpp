#pragma once

#include "actors/context/node_context.hpp"
#include "actors/group/command_listeners.hpp"
#include "actors/group/execution_monitor.hpp"
#include "actors/group/machine_roster.hpp"
#include "actors/group/machine_speed.hpp"
#include "actors/outcomes/shard_leader.hpp"
#include "actors/workers/on_worker.hpp"
#include "actors/workers/own_pace.hpp"
#include "base/prefetch.hpp"
#include "caucus/detail/handler_table.hpp"
#include "caucus/state_machine.hpp"
#include "raft/sessions.hpp"

#include <optional>

namespace caucus {

/// No fault of the application's code.
struct broken_payload : std::runtime_error {
  using std::runtime_error::runtime_error;
};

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
    // Only for a shard.
    size_t entry_bytes_max = size_t{1} << 20;
    std::function<std::shared_ptr<void>()> hold_node = [] { return nullptr; };
    std::shared_ptr<persistence::state_slot> slot{}; ///< Null: its state is never saved.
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
    return speed_.expect(
      !taken_ ? 0 : taken_->entries.size() + (taken_->led ? taken_->led->commands.size() : 0));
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

  /// Whether the shard is known to have an outcome in its log. Any thread.
  [[nodiscard]] bool has_changed_over() const noexcept {
    return has_changed_over_.load(std::memory_order_relaxed);
  }
  /// For a shard, from time to time. Any other thread.
  void look_for_late_handler(int64_t now_ns) const { watch_->look(now_ns); }

private:
  /// A shard's calls run after the actor's messages, and outside CAF's loop over those. So another
  /// thread can resume the actor while a handler keeps this one.
  struct shard_calls {
    outcomes::shard_leader leader;
    std::deque<question> questions{};
    bool is_running_command = false;
    bool wants_snapshot = false;
    bool will_drop_copies = false;
    std::string
      difference{}; ///< How the state differs from the leader's, until a snapshot replaces it.
  };

  static machine_actor::behavior_type shared_behavior();
  void on_apply(machine_work& batch);
  void on_query(machine_query& asked);
  void on_take_view(machine_take_view asked);
  void on_restore(const machine_restore& from);
  void on_listen(const machine_listen& x);
  void on_release_memory();
  void apply_all(machine_work& batch);
  /// The whole batch at once: counting each command would cost more than many of them do.
  void measure(const machine_work& executed, caf::actor_clock::time_point began);
  outcome apply(const raft::entry& next);
  outcome execute(const raft::entry& next, const result<shared_bytes>& payload);
  [[nodiscard]] apply_context context_of(const raft::entry& next) const {
    return {next.id.index, next.id.term, next.wall_ns, next.id.index <= how_.replay_until};
  }
  /// Gives the machine's reply to the entry's session.
  outcome record(const raft::entry& next, apply_result replied);
  [[nodiscard]] errc code_of_refusal(const error& x) const;
  /// Up to where the machine's state has everything.
  [[nodiscard]] index_t seen() const;
  void answer_all(std::vector<question>& due);
  [[nodiscard]] outcome answer(const shared_bytes& asked);
  void tell_status(machine_status& asked);
  /// What was executed, to those who have heard the last.
  void tell_listeners();
  [[nodiscard]] std::string describe() const;
  void take_view(group_view& into);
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

  // machine_host_shards.cpp
  void connect_shard();
  /// For an entry that its session would have executed.
  outcome copy(const raft::entry& next, const outcomes::outcome_entry& logged);
  /// The same entry doesn't count, and its sequence stays the next one.
  outcome pass_over();
  void after_shard_entries();
  void send_outcomes();
  /// Returns whether a command or query can run now, and leaves that in `has_calls_`.
  bool note_calls();
  /// Takes over from a late thread, if there is one.
  void begin_turn();
  /// False if this thread was late. It must then leave the actor alone.
  [[nodiscard]] bool run_calls();
  void answer_questions();
  void run_commands();
  /// A copy keeps old records of all shards on the disk, and a quiet shard's log time stands still.
  void drop_copies_later();
  void on_drop_copies();

  // machine_host_saving.cpp
  [[nodiscard]] bool belongs_in_database() const;
  /// Between two entries.
  void save_if_wanted() {
    if (records_ != nullptr && records_->wants_saving() && belongs_in_database())
      save_to_database();
  }
  /// Saves a state that has come to belong in the database, and tells the replica.
  void begin_saving();
  /// Returns the state's size, or nothing if the disk is full.
  std::optional<uint64_t> save_to_database();
  /// For a snapshot.
  void save_for(group_view& view);
  result<std::unique_ptr<snapshot_source>> open_source(const machine_restore& from);

  std::optional<machine_work> taken_; ///< Comes before the messages in the mailbox.
  std::atomic<uint64_t> executed_{0}; ///< `applied_` after the last whole batch.
  setup how_;
  traced_machine* traced_ = dynamic_cast<traced_machine*>(how_.machine.get());
  // These four are null unless the group is a shard.
  outcomes::outcome_machine* const shard_ = traced_ != nullptr ? traced_->as_shard() : nullptr;
  const std::shared_ptr<outcomes::handler_watch> watch_ =
    shard_ != nullptr ? shard_->watch() : nullptr;
  records::record_table* const records_ = shard_ != nullptr ? &shard_->records() : nullptr;
  std::unique_ptr<shard_calls> calls_;
  std::atomic<bool> has_calls_{false};
  std::atomic<bool> has_changed_over_{false};
  std::optional<index_t> kept_; ///< The machine's own state on disk holds everything up to here.
  raft::session_table sessions_;
  execution_monitor monitor_{std::move(how_.monitoring), how_.group, *how_.machine,
                             how_.replay_until};
  own_pace pace_;
  machine_speed speed_;
  command_listeners listeners_;
  index_t applied_;
  term_t applied_term_;
  std::optional<std::string> fault_; ///< Why nothing is executed any more.
  std::optional<index_t> executing_; ///< Now; left behind by a machine that throws.
  int64_t wall_ns_ = 0;              ///< Of the entry there.
  std::optional<std::pair<index_t, uint64_t>> digest_; ///< Of the state, when somebody last asked.
};

template <class F>
bool machine_host::guarded(F&& work) {
  if (fault_)
    return false;
  const at_work now{*how_.place};
  try {
    work();
    return true;
  } catch (const outcomes::run_abandoned&) {
    throw;
  } catch (const broken_payload& why) {
    fail({errc::machine_failed,
          "entry " + std::to_string(executing_->value()) + " can't be executed: " + why.what()});
  } catch (const outdated_program& why) {
    fail({errc::machine_failed, why.what()});
  } catch (const disk_failure& why) {
    fail({errc::io_failed, why.what()});
  } catch (const replay_refused& why) {
    fail({errc::machine_failed, why.what()});
  } catch (const unreadable_command&) {
    fail_with_thrown(true);
  } catch (...) {
    fail_with_thrown(false);
  }
  return false;
}

template <class F>
void machine_host::paced(F&& work) {
  pace_.begin();
  work(); // If it throws nothing runs here any more.
  pace_.end();
}

} // namespace caucus
