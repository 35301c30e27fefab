#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// Large commands beside what the disk does for as many plain writers as there are nodes. False if
/// a target is missed.
result<bool> measure_large(const bench_options& options);

} // namespace caucus::bench
