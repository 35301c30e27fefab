#pragma once

// The cause of a call is a hash that is the same when the call is made again after a restore. Keys
// for other services come from it (ADR 0081). 0 means that a call has none.

#include "actors/modules/common/hashing_sink.hpp"
#include "actors/modules/common/machine_context.hpp"

namespace caucus::modules {

/// The cause of what a call starts. `detail` tells those apart.
inline uint64_t derive_cause(uint64_t cause, uint64_t detail) {
  return cause == 0 ? 0 : rng::mix(rng::mix(cause) + detail) | 1;
}

/// The `detail` of the answer to a message. Those of its messages count up from 0, and those of its
/// timers down from the highest number.
inline constexpr uint64_t answer_detail = uint64_t{1} << 63;

template <class... Ts>
uint64_t cause_from(const Ts&... values) {
  return hash_of_bytes(messaging::encode(values...)) | 1;
}

/// Sixteen bytes that depend on the shard's salt, and that nobody can choose.
std::string salted_hash(const machine_context& context, std::string_view bytes);

} // namespace caucus::modules
