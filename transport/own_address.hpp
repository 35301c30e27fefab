#pragma once

#include "base/endpoint.hpp"

namespace caucus::transport {

/// What an address is to the machine that it is asked on.
enum class locality {
  here,      ///< Its own, in some network: it can be listened on.
  loopback,  ///< Its own, and no other machine reaches it.
  elsewhere, ///< Another machine's, or one that this machine doesn't have yet.
  unknown,   ///< The name doesn't resolve, or not yet.
};

/// Of a name that stands for several addresses, the first of these that holds for one of them. May
/// wait for a name server.
locality locate(const endpoint& where);

/// This machine's address on the way to another one. Sends nothing; may wait for a name server.
result<std::string> own_host_towards(const endpoint& other);

/// Whether this machine has an address that isn't private: what listens on all addresses may be
/// reached from the internet.
bool has_public_address();

} // namespace caucus::transport
