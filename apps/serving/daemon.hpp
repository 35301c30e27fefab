#pragma once

#include "apps/serving/client_port.hpp"

#include <caucus/node.hpp>

namespace serving {

/// Checks the node's options, and that each address for clients is a separate one.
caucus::result<void> validate(const caucus::node_options& node,
                              const std::vector<client_address>& for_clients);

/// What a program does before it serves, and before any other thread is there: checks its options,
/// takes the ports for clients, and leaves SIGTERM and SIGINT to `wait_for_end`.
caucus::result<std::vector<client_port>> prepare(const caucus::node_options& node,
                                                 const std::vector<client_address>& for_clients);

/// Starts the node. While it waits for `caucus init`, systemd counts the program as started.
caucus::result<caucus::node> start(caf::actor_system& system, const caucus::node_options& options);

/// Tells systemd that the program is ready, with or without a leader: the others may start later.
/// Returns the node's health when a signal has come or it can't go on. Whoever asks again after a
/// while doesn't want to wait for what drains: that signal ends the process at once, with status 1.
caucus::node_health wait_for_end(const caucus::node& node);

/// Stops the node. If something in it hangs, such as the disk, the process ends without it, with
/// status 1: what was acknowledged is durable.
void stop(caucus::node& node, const caucus::node_options& told);

} // namespace serving
