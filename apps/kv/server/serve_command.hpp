#pragma once

#include "apps/kv/store_options.hpp"

namespace kv {

/// Runs one node of the store until SIGTERM or SIGINT. A second signal ends the process at once.
/// Returns the exit status. A start that fails prints the reason in one line.
int run_serve(store_options options);

} // namespace kv
