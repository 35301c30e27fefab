#pragma once

#include "base/shared_bytes.hpp"
#include "transport/client_dialler.hpp"

namespace caucus {

/// Connects to a node, sends one command without a session, and blocks until the reply arrives or
/// the destination's timeout has passed. Fails with `unreachable` if the node doesn't respond.
result<shared_bytes> send_single_command(const transport::destination& to, std::string_view group,
                                         const shared_bytes& payload);

} // namespace caucus
