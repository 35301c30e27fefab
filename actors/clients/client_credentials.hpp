#pragma once

#include "base/result.hpp"
#include "transport/tls/credentials.hpp"

#include <caf/actor_system.hpp>

namespace caucus {

/// Loads the TLS credentials that a client presents to nodes, from the options `tls-cert`,
/// `tls-key` and `tls-ca`. Returns null if none is set, and connections then use no TLS.
result<tls::credentials_ptr> load_client_credentials(const caf::actor_system& system);

} // namespace caucus
