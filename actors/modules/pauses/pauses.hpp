#pragma once

#include "actors/modules/common/machine_module.hpp"
#include "actors/modules/pauses/paused_actors.hpp"

namespace caucus::heads {

inline constexpr modules::head_id pauses{9};

} // namespace caucus::heads

namespace caucus::modules {

/// The actors that an operator or a flood has paused, and the timers and messages that are parked
/// for them (ADR 0056).
class pauses final : public machine_module {
public:
  explicit pauses(machine_context& context) : context_{context} {}

  void declare(command_table& table) override { table.add_key_spaces({key_spaces::parked_item}); }
  void declare_copies(copy_table& table) override;
  void publish(actor_gauge& gauge) override;
  void count_unexported(std::map<std::string, uint64_t>& counts) const override {
    counts["paused_actors"] = queues_.all().size();
  }
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void on_restore() override { has_changed_ = true; }

  /// Returns false if too many actors are paused.
  bool pause(std::string_view actor, messaging::pause_cause cause);
  void resume(std::string_view actor);
  /// Parks a deferred timer or message, and all that follow it.
  void wait(std::string_view actor, const call_deferred& why, const messaging::parked_item& item);
  /// The refusal of further timers and messages while too many actors wait.
  [[nodiscard]] std::optional<error> refusal_if_full() const;

  /// Whether the actor's timers and messages have to be parked.
  [[nodiscard]] bool parks(std::string_view actor) const { return queues_.find(actor) != nullptr; }
  /// The refusal of a client's command for such an actor.
  [[nodiscard]] std::optional<error> refusal_for(std::string_view actor) const;

  [[nodiscard]] messaging::paused_actors& queues() noexcept { return queues_; }
  [[nodiscard]] const messaging::paused_actors& queues() const noexcept { return queues_; }

private:
  machine_context& context_;
  messaging::paused_actors queues_{context_.records};
  bool has_changed_ = false; ///< Since the names were last published.
};

} // namespace caucus::modules
