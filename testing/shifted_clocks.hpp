#pragma once

#include <chrono>

namespace caucus::testing {

/// Added to the readings of real clocks on this thread. It is set while a handler runs, to another
/// value on each node, so that even a handler that reads only the date gives different results.
inline thread_local std::chrono::seconds clock_shift{0};

} // namespace caucus::testing
