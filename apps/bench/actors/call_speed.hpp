#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// Compares outside calls to a prompt service with transfers. Returns whether the target is
/// reached.
result<bool> measure_calls(const bench_options& options);

} // namespace caucus::bench
