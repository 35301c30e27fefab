#pragma once

#include "apps/serving/client_port.hpp"

#include <caucus/lifecycle.hpp>

namespace serving {

/// Checks the node's options, and that each address for clients is a separate one.
caucus::result<void> validate(const caucus::node_options& node,
                              const std::vector<client_address>& for_clients);

/// What a program does before it serves, and before any other thread is there: checks its options,
/// takes the ports for clients, and leaves SIGTERM and SIGINT to `wait_for_end`.
caucus::result<std::vector<client_port>> prepare(const caucus::node_options& node,
                                                 const std::vector<client_address>& for_clients);

using caucus::lifecycle::start;
using caucus::lifecycle::stop;
using caucus::lifecycle::wait_for_end;

} // namespace serving
