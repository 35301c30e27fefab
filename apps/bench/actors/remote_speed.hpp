#pragma once

#include "apps/bench/bench_options.hpp"

namespace caucus::bench {

/// Commands of a program without a node: through CAF's network, through the nodes' own port, and
/// there with TLS if the options name certificates. In turns; false if a target is missed.
result<bool> measure_remote(const bench_options& options);

} // namespace caucus::bench
