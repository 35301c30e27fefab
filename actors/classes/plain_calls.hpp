#pragma once

#include "caucus/detail/classes/calls.hpp"

#include <caf/actor_system.hpp>
#include <functional>

namespace caucus::classes {

/// While it exists, a caller of the system's actors lets simulated time pass in place of waiting.
class simulated_waiting {
public:
  using runner = std::function<void(const std::function<bool()>& is_done)>;

  simulated_waiting(const caf::actor_system& system, runner run_until);
  ~simulated_waiting();
  simulated_waiting(const simulated_waiting&) = delete;
  simulated_waiting& operator=(const simulated_waiting&) = delete;

private:
  const caf::actor_system& system_;
};

counted_pointer<response_slot> make_slot(caf::actor_system& system);
/// Call this once.
void fill(response_slot& slot, raw_response received);

raw_response to_raw(const caf::actor_system& system, const caf::error& failure);

/// Keeps the callback from waiting for an actor, and prints its exception.
void run_callback(response_callback& callback, raw_response received);

} // namespace caucus::classes
