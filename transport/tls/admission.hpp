#pragma once

#include "transport/tls/credentials.hpp"
#include "transport/tls/session.hpp"

namespace caucus::tls {

/// Whether somebody may say that it is that node. `own` null: this process has no TLS, and believes
/// everybody. `with` null: the connection is plain. The error is for both sides.
result<void> admit_node(const credentials* own, const session* with, node_id who);
/// The same of programs without a node.
result<void> admit_client(const credentials* own, const session* with);

/// Whether an accepted connection may send frames. The verdict may change while it is open.
result<void> admit_frames(const credentials* own, const session* with);

} // namespace caucus::tls
