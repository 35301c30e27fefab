#pragma once

#include "actors/workers/fatal_signals.hpp"

namespace caucus::workflows {

/// While it exists, a workflow that overflows its stack on this thread is named on standard error.
/// The process then ends as after any other segmentation fault.
class overflow_report {
public:
  overflow_report();

private:
  signal_stack signal_stack_;
};

} // namespace caucus::workflows
