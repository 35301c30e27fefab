#pragma once

#include <functional>

namespace caucus::gateway {

/// Runs `submit` once the HTTP thread has read all connections that are ready, so that their calls
/// wake a worker only once, and share its frames and syncs. On other threads it runs at once.
void submit_with_others(std::function<void()> submit);

} // namespace caucus::gateway
