#pragma once

// The steps of `caucus::serve`, for a program that has its own actor system.

#include "caucus/node.hpp"

namespace caucus::lifecycle {

/// Leaves SIGTERM and SIGINT to `wait_for_end`, and ignores SIGPIPE and SIGXFSZ. Call it before any
/// thread is started.
void take_signals();

/// Starts the node. While it waits for `caucus init`, systemd counts the program as started.
result<caucus::node> start(caf::actor_system& system, const node_options& options);

/// Tells systemd that the program is ready, with or without a leader: the others may start later.
/// Returns the node's health when a signal has come or it can't go on. Whoever asks again after a
/// while doesn't want to wait for what drains: that signal ends the process at once, with status 1.
node_health wait_for_end(const caucus::node& node);

/// Stops the node. If something in it hangs, such as the disk, the process ends without it, with
/// status 1: what was acknowledged is durable.
void stop(caucus::node& node, const node_options& options);

} // namespace caucus::lifecycle
