#pragma once

#include "base/result.hpp"

#include <functional>

namespace kv {

/// Runs a function in a forked process and waits for its result. The child shares the open files,
/// and ends when its parent does. The caller must have only one thread.
caucus::result<void> run_in_child_process(const std::function<caucus::result<void>()>& work);

} // namespace kv
