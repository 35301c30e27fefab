#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// A replicated actor beside the byte interface and beside a plain actor, in turns; false if a
/// target is missed.
result<bool> measure_replicated(const bench_options& options);

} // namespace caucus::bench
