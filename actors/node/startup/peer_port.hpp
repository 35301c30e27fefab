#pragma once

#include "base/log.hpp"
#include "caucus/options.hpp"

namespace caucus {

/// Where a node listens for its peers: at `listen`, or else at its own address in `members`. That
/// is how others find it, and need not be an address of this machine: a container's port is
/// published on its host, a pod's name may resolve only once the pod is ready. What both need is a
/// node that listens on the addresses it has. So it listens on all of them, and its log says so,
/// unless the internet might reach one: peers aren't authenticated, and who names an inner address
/// doesn't expect an open port outside. May wait for a name server.
result<endpoint> choose_peer_port(const node_options& options, logger& log);

} // namespace caucus
