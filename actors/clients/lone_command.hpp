#pragma once

#include "base/shared_bytes.hpp"
#include "transport/client_dialler.hpp"

namespace caucus {

/// Connects to a node, sends one command without a session, and waits for its reply, in all no
/// longer than the destination's timeout. `unreachable` if the node gives no answer.
result<shared_bytes> send_lone_command(const transport::destination& to, std::string_view group,
                                       const shared_bytes& payload);

} // namespace caucus
