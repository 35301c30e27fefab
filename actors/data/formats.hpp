#pragma once

#include "actors/messaging/formats.hpp"
#include "caucus/refusal.hpp"
#include "caucus/state_machine.hpp"

namespace caucus::data {

// What the requests for collections, indexes, feeds, imports and exports have in common
// (docs/internals/typed-values.md).

inline constexpr size_t key_bytes_max = 1024;
inline constexpr size_t element_bytes_max = size_t{256} << 10;
inline constexpr size_t page_items_max = 1000;

/// A reply to any of these requests begins with a refusal's code, message and status.
template <class T>
shared_bytes encode_reply(const reply<T>& x) {
  refusal reason;
  if (const auto* refused = x.refused())
    reason = *refused;
  return shared_bytes::copy_of(
    messaging::encode(reason.code, reason.message, reason.status, x.value()));
}

template <class T>
std::optional<refusal> decode_reply(std::string_view bytes, T& value) {
  refusal reason;
  if (archive_reader{bytes}(reason.code, reason.message, reason.status, value))
    return refusal{"malformed", "a shard's answer doesn't decode", 500};
  return reason.code.empty() ? std::nullopt : std::optional{reason};
}

} // namespace caucus::data
