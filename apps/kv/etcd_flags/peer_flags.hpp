#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"
#include "apps/kv/store_options.hpp"

namespace kv::etcd_flags {

/// Sets `options.etcd`, and the address and the certificates of the peer port. Throws
/// `std::invalid_argument`.
void apply_peer_flags(given_flags& flags, store_options& options);

} // namespace kv::etcd_flags
