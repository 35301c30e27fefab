#pragma once

#include "actors/modules/calls/call_executor.hpp"
#include "actors/modules/timers/portable_timer.hpp"
#include "actors/modules/timers/timer_table.hpp"

namespace caucus::modules {

/// Sets, repeats and fires the actors' timers (ADR 0056). It also fires watches, and the timers of
/// a group without a layout, which wait among the effects.
class timers final : public machine_module {
public:
  timers(machine_context& context, call_executor& calls, const versions& version, pauses& paused,
         pending_effects& pending, dead_letters& letters)
    : table{context.records},
      context_{context},
      calls_{calls},
      versions_{version},
      pauses_{paused},
      effects_{pending},
      letters_{letters} {}

  void declare(command_table& own) override;
  void declare_copies(copy_table& own) override;
  void prepare(change_set& change) override;
  int64_t add_to_agenda(agenda& due, const agenda_query& asked) override;
  void publish(actor_gauge& gauge) override {
    gauge.timers.store(table.size(), std::memory_order_relaxed);
  }
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void on_first_layout() override;

  /// Removes a timer and executes its message, also if its actor is paused. Returns the result.
  shared_bytes execute(const messaging::timer_id& id, handling how);

  /// Whether the group's version has this message, with all fields of its arguments.
  [[nodiscard]] bool is_in_version(const handlers::encoded_message& content) const;
  /// Gives an imported actor these timers instead of its own. Their ids differ.
  void replace_all(const std::string& actor, std::vector<messaging::portable_timer> imported);

  messaging::timer_table table;

private:
  /// Takes the new timers out of `asked`, and the cancellations that concern stored ones.
  /// `cause_at` gives the cause to store for a new timer, which has this position among them.
  void take(effects& asked, std::string_view actor,
            const std::function<uint64_t(size_t, const effect&)>& cause_at);
  void take_names(effects& asked, std::string_view actor);
  void add(std::string_view actor, effect x, uint64_t cause = 0);
  /// Executes a timer, or parks it if its actor is paused.
  shared_bytes fire(const messaging::timer_id& id);
  shared_bytes fire_effect(uint64_t id, handling how);
  /// The timer has been removed. Frees its name or sets it again, and executes its message.
  shared_bytes finish(const messaging::timer_id& id, messaging::stored_timer timer, handling how);
  /// `naming` is the one that the timer has had. Returns the id of the next timer, or 0.
  uint64_t repeat_if_periodic(const std::string& actor, const messaging::stored_timer& timer,
                              handlers::timer_naming naming);
  /// Takes back what `finish` has done before the handler was deferred.
  void put_back(const messaging::timer_id& id, messaging::stored_timer timer,
                const std::optional<handlers::timer_naming>& naming, uint64_t next_timer);

  machine_context& context_;
  call_executor& calls_;
  const versions& versions_;
  pauses& pauses_;
  pending_effects& effects_;
  dead_letters& letters_;
};

} // namespace caucus::modules
