#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"
#include "apps/kv/store_options.hpp"

namespace kv::etcd_flags {

/// Translates etcd's flags, with etcd's defaults for those that are missing. Adds its warnings to
/// `flags`. Throws `std::invalid_argument` with a message that names the flag.
store_options to_store_options(given_flags& flags);

} // namespace kv::etcd_flags
