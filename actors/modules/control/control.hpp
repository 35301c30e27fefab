#pragma once

#include "actors/modules/control/commands.hpp"
#include "actors/modules/crashes/crashes.hpp"
#include "actors/modules/mail/mail.hpp"
#include "actors/modules/timers/timers.hpp"

namespace caucus::modules {

/// An operator's `pause`, `resume` and `erase`. After the last two, it works off what was parked.
class control final : public machine_module {
public:
  control(machine_context& context, command_target& target, const versions& upgrades,
          pauses& paused, mail& messages, timers& pending, crashes& crashed)
    : context_{context},
      target_{target},
      versions_{upgrades},
      pauses_{paused},
      mail_{messages},
      timers_{pending},
      crashes_{crashed} {}

  void declare(command_table& table) override;
  int64_t add_to_agenda(agenda& due, const agenda_query& asked) override;

private:
  result<void> apply(actor_control x);
  /// On the leader: whether it is worth proposing `unpark`.
  [[nodiscard]] bool can_go_on(const std::string& actor,
                               const messaging::paused_actors::actor_queue& queue) const;
  result<void> unpark(const std::string& actor, handling how);

  machine_context& context_;
  command_target& target_;
  const versions& versions_;
  pauses& pauses_;
  mail& mail_;
  timers& timers_;
  crashes& crashes_;
};

} // namespace caucus::modules
