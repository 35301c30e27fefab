#pragma once

#include "actors/cluster/health/judgement.hpp"

namespace caucus {

/// A group's health, with an explanation and advice for the operator.
struct availability {
  bool is_available = false; ///< Some node executes commands, not necessarily the local one.
  std::string explanation{};
  std::string next_step{}; ///< Empty if no action is needed.
  health_verdict verdict{};
};

/// Puts the result of `judge_health` into words.
availability assess_availability(const group_facts& facts);

} // namespace caucus
