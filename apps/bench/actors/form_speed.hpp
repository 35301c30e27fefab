#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// Compares an actor class with the same actor in the form with atoms. False if a target is missed.
result<bool> measure_forms(const bench_options& options);

} // namespace caucus::bench
