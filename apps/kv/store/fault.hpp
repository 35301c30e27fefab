#pragma once

#include <cstdint>

namespace kv {

/// Why the store refuses a request. Nothing has happened then.
enum class fault : uint8_t {
  none,
  key_missing,         ///< No key was given.
  key_unknown,         ///< The old value or lease of a key that doesn't exist.
  value_given,         ///< A value, and the wish to keep the old one.
  lease_given,         ///< The same for a lease.
  duplicate_key,       ///< A transaction that puts a key twice, or puts and deletes it.
  too_many_operations, ///< In one transaction.
  compacted,           ///< The revision is forgotten.
  future_revision,     ///< There is no such revision yet.
  lease_unknown,
  lease_taken, ///< A new lease with the id of another.
  ttl_too_long,
  no_space,
  answer_too_large, ///< For the limit that came with the request.
};

} // namespace kv
