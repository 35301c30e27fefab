#pragma once

#include "apps/kv/store/key_space.hpp"

namespace kv {

/// The CRC-32C of all fields of all records at a revision, which `check_revision` must accept. It
/// is the same on all replicas and machines. It reads the whole store, so call it on a copy.
uint32_t hash_of_keys(const key_space& keys, int64_t revision);

} // namespace kv
