#pragma once

#include "actors/modules/keys/kept_numbers.hpp"
#include "actors/modules/pauses/pauses.hpp"
#include "actors/modules/states/named_states.hpp"
#include "actors/workflows/function_thread.hpp"
#include "actors/workflows/instance.hpp"

namespace caucus::commands {

inline constexpr own_command decide{41};       ///< `decision_list`
inline constexpr own_command note_attempt{42}; ///< The key of a queued workflow

} // namespace caucus::commands

namespace caucus::key_spaces {

inline constexpr messaging::key_space workflow_list{'~'};

} // namespace caucus::key_spaces

namespace caucus::workflows {

/// The rules of a shard whose named actors are workflows. It keeps a queue of those that need a
/// decision. When the leader reads the agenda, it runs their functions (ADR 0069).
class workflow_module final : public modules::command_target {
public:
  workflow_module(modules::machine_context& context, const modules::module_list& all,
                  modules::named_states& states, const modules::pauses& paused)
    : context_{context}, all_{all}, states_{states}, pauses_{paused} {}

  void declare(modules::command_table& table) override;
  void declare_copies(modules::copy_table& table) override;
  void prepare(modules::change_set& change) override;
  void release_memory() override;
  int64_t add_to_agenda(agenda& due, const agenda_query& asked) override;
  void publish(actor_gauge& gauge) override {
    gauge.troubled_workflows.store(troubled_, std::memory_order_relaxed);
  }
  void on_version_change() override { plan_retries(); }
  void on_restore() override;

  result<std::string> execute(const modules::invocation& x) override;
  result<void> erase(const std::string& actor) override;
  [[nodiscard]] result<void> check_resume(const std::string& actor) const override;

private:
  /// The second byte of a key in `key_spaces::workflow_list`.
  enum class list : char {
    queued = 'q', ///< Then `instance::queued_at`, and the name. The value is a `queue_entry`.
    paused_for_code = 'c', ///< Then the name, as in the next one.
    needs_operator = 'o',
  };

  /// Finds a function that ends its leader's process, or never returns.
  struct queue_entry {
    uint64_t term = 0; ///< Of the last attempt, or else of the entry that has queued the workflow.
    uint32_t attempts = 0; ///< Leaders that have announced that they run this workflow next.

    template <class F>
    friend auto inspect(F& f, queue_entry& x) {
      return f(x.term, x.attempts);
    }
  };

  class decision_batch;
  class watched_function;

  [[nodiscard]] std::shared_ptr<const instance>
  load_instance(std::optional<std::string_view> stored) const {
    return std::static_pointer_cast<instance>(states_.load(stored));
  }
  static std::string prefix_of(list which);
  /// The key that a workflow has in one of the lists. Empty if it is in none.
  static std::string key_of(std::string_view actor, const summary& state);
  void count(std::string_view key, bool is_added);
  /// A new workflow's id comes from it, so that a restore gives the same id again (ADR 0081).
  [[nodiscard]] uint64_t seed_for(const modules::invocation& x) const;
  void apply_decision(const std::string& actor, std::string_view encoded);
  void plan_retries();
  void note_attempt(const std::string& key);
  void report_trouble(std::string_view actor, const std::string& stored);

  // workflow_module_leader.cpp
  void run_functions(decision_batch& batch, uint64_t term);
  void decide_queued(decision_batch& batch, uint64_t term, execution_cache& cache);
  /// Queues some of the workflows that another leader or version has paused for their code.
  void retry_paused(decision_batch& batch);
  [[nodiscard]] uint64_t leader_stamp() const;
  [[nodiscard]] decision decide(const std::string& actor, decision_batch& batch,
                                execution_cache& cache);
  [[nodiscard]] decision pause_for_fault(const std::string& actor, std::string_view reason) const;
  [[nodiscard]] bool is_worth_caching(const execution& run, const decision& made) const;

  modules::machine_context& context_;
  const modules::module_list& all_;
  modules::named_states& states_;
  const modules::pauses& pauses_;
  const program& code_ = *context_.program.model->workflow;
  modules::kept_numbers former_ids_{context_}; ///< Of the last workflow that has had each name.
  uint64_t queued_ = 0;
  uint64_t troubled_ = 0; ///< Paused, or with a failed compensation.
  int64_t next_trouble_line_ns_ = 0;

  // None of these is replicated.
  std::shared_ptr<function_thread> functions_; ///< Null until this replica runs one.
  /// The workflows whose functions were left behind. Each pointer expires when its function waits.
  std::map<std::string, std::weak_ptr<void>> late_functions_;
  int64_t next_leak_line_ns_ = 0;
  uint64_t leading_term_ = 0; ///< In which the agenda was last read.
  /// The first key that `retry_paused` hasn't tried in this term and version. Empty if there is
  /// none.
  std::string next_retry_;
};

/// For `data_model`, through which a shard finds this module.
std::unique_ptr<modules::command_target> make_workflow_module(modules::machine_context& context,
                                                              const modules::module_list& all,
                                                              modules::named_states& states,
                                                              const modules::pauses& paused);

} // namespace caucus::workflows
