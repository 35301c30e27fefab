#pragma once

#include "actors/modules/collections/element_store.hpp"
#include "actors/modules/common/handler_run.hpp"
#include "actors/modules/common/late_calls.hpp"
#include "actors/modules/common/state_store.hpp"
#include "actors/modules/crashes/crashes.hpp"
#include "actors/modules/effects/pending_effects.hpp"
#include "actors/modules/versions/versions.hpp"

namespace caucus::heads {

inline constexpr modules::head_id commands{1};
inline constexpr modules::head_id state_format{12};

} // namespace caucus::heads

namespace caucus::modules {

/// The named actors of one shard. An actor's state is a record: each call loads an object from it,
/// and a command stores it again (ADR 0038). So an exception or a refusal leaves nothing behind,
/// and what a replica has in memory can't influence a result.
class named_states final : public state_store {
public:
  /// What a snapshot has besides the records.
  struct counters {
    uint64_t actors = 0;
    /// During an upgrade replicas write the same state in different formats, and those bytes stay.
    /// These two tell such replicas apart, so that they aren't compared.
    uint64_t written_format = 0;
    uint64_t format_history = 0;
  };

  named_states(machine_context& context, const module_list& all, const versions& version,
               const pending_effects& pending, const data::element_store& elements,
               const crashes& crashed)
    : context_{context},
      all_{all},
      versions_{version},
      effects_{pending},
      elements_{elements},
      crashes_{crashed} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;
  void publish(actor_gauge& gauge) override;
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void before_switch(const upgrades::version_terms* previous,
                     const upgrades::version_terms& next) override;
  void on_version_change() override;

  result<std::string> execute(const invocation& x) override;
  result<void> erase(const std::string& actor) override;
  [[nodiscard]] std::string evaluate(const invocation& x) const override;
  [[nodiscard]] state_operations::pointer find_state(std::string_view actor) const override;
  [[nodiscard]] std::optional<std::string> stored_state(std::string_view actor) const override;
  [[nodiscard]] uint64_t digest_format() const override { return head.format_history; }
  [[nodiscard]] std::string describe() const override;

  /// Gives an actor a state without running a handler, or erases it. Its collections are dropped.
  void replace(const std::string& actor, std::optional<std::string> state);
  /// Makes an object of a stored state, or of the initial one. Its collections read through
  /// `reader`, until the next actor is loaded.
  [[nodiscard]] state_operations::pointer load(std::optional<std::string_view> stored) const;
  [[nodiscard]] data::element_reader& reader() noexcept { return reader_; }
  /// In which this program writes states.
  [[nodiscard]] uint64_t format() const noexcept { return format_; }
  /// Has `read` load a snapshot's records, and checks the states among them.
  result<void> restore_records(
    const std::function<result<void>(const records::record_table::record_visitor&)>& read);

  counters head;
  uint64_t large_actors = 0; ///< Those above half of the limit for a state.

private:
  /// Runs a handler, or takes the result of its late run. Writes no record.
  [[nodiscard]] handler_result run(const invocation& x,
                                   const std::optional<std::string>& stored) const;
  /// What runs for an entry of the log has to do the same on each replica.
  [[nodiscard]] bool runs_for_entry() const {
    return !context_.draft && !context_.late->watch.is_armed;
  }
  [[nodiscard]] bool is_blocked(const invocation& x) const;
  /// Null unless a crash in this call can be reported.
  [[nodiscard]] const outcomes::crash_file* crash_file() const;
  [[nodiscard]] outcomes::running_call running_call_of(const invocation& x) const {
    return {context_.group, x.actor, x.row->name, x.arguments};
  }
  /// Throws `call_deferred` if an actor would get less than the handler has returned.
  void require_whole_result(const invocation& x, const handler_result& made) const;
  /// Fills in the rest of the change. Returns false if nothing is to be committed; `made` then has
  /// the reason as its reply.
  [[nodiscard]] bool complete(change_set& change, handler_result& made) const;
  [[nodiscard]] result<void> check_limits(const change_set& change) const;
  void commit_and_store(change_set& change);
  void count(const std::optional<std::string>& before, const std::optional<std::string>& after);
  void count_large_actors(size_t bytes_before, size_t bytes_after);
  [[nodiscard]] shared_bytes list_names(uint32_t limit, const std::string& prefix,
                                        const std::string& after) const;

  machine_context& context_;
  const module_list& all_;
  const versions& versions_;
  const pending_effects& effects_;
  const data::element_store& elements_;
  const crashes& crashes_;
  mutable data::element_reader reader_{context_.records};
  uint64_t format_ = state_format(context_);

  int64_t next_large_actor_line_ns_ = 0;
  uint32_t unlogged_commands_ = 0; ///< In a draft, for the gauge.
};

} // namespace caucus::modules
