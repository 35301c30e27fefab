#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// `caucus-bench actors`. False if a target is missed.
result<bool> measure_actors(const bench_options& options);

} // namespace caucus::bench
