#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// The same clients with one group and with many, in turns, and the memory of an idle replica;
/// false if a target is missed.
result<bool> measure_groups(const bench_options& options);

} // namespace caucus::bench
