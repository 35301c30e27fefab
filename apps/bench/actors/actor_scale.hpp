#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// `caucus-bench actor-scale`. False if a target is missed.
result<bool> measure_actor_scale(const bench_options& options);

} // namespace caucus::bench
