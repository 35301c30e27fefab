#pragma once

#include "base/endpoint.hpp"

namespace caucus::transport {

/// How an address relates to this machine.
enum class locality {
  here,      ///< One of its addresses in some network, on which it can listen.
  loopback,  ///< One of its addresses, which no other machine reaches.
  elsewhere, ///< Another machine's, or one that this machine doesn't have yet.
  unknown,   ///< The name doesn't resolve, or not yet.
};

/// For a name with several addresses, returns the first value that applies to any of them. May wait
/// for a name server.
locality locate(const endpoint& where);

/// This machine's address on the way to another one. Sends nothing; may wait for a name server.
result<std::string> own_host_towards(const endpoint& other);

/// Whether this machine has an address that isn't private: what listens on all addresses may be
/// reached from the internet.
bool has_public_address();

} // namespace caucus::transport
