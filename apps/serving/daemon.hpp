#pragma once

#include "apps/serving/client_port.hpp"
#include "apps/serving/serve_line.hpp"

#include <caucus/node.hpp>

namespace serving {

/// What a program does before it serves, and before any other thread is there: checks its options,
/// takes the port for clients, and leaves SIGTERM and SIGINT to `wait_for_end`.
caucus::result<client_port> prepare(const serve_options& options);

/// Tells systemd that the program is ready, with or without a leader: the others may start later.
/// Returns the node's health when a signal has come or it can't go on. Whoever asks again after a
/// while doesn't want to wait for what drains: that signal ends the process at once, with status 1.
caucus::node_health wait_for_end(const caucus::node& node);

/// Stops the node. If something in it hangs, such as the disk, the process ends without it, with
/// status 1: what was acknowledged is durable.
void stop(caucus::node& node, const caucus::node_options& told);

} // namespace serving
