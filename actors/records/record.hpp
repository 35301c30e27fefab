#pragma once

// One key and its value.

#include "base/crc32c.hpp"
#include "base/rng.hpp"
#include "persistence/database/record_bytes.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::records {

using record = persistence::table_record;

using persistence::append_bytes;
using persistence::append_length;
using persistence::append_record;
using persistence::end_of_keys;
using persistence::take_bytes;
using persistence::take_length;
using persistence::take_record;

/// The key spaces `r` and `s` are derived from other records, and can differ between replicas. They
/// count towards neither the size nor the digest, so they can be changed without being read.
constexpr bool is_derived(std::string_view key) {
  return key.starts_with('r') || key.starts_with('s');
}

/// The first key after all that have this prefix. Empty if there is none.
inline std::string end_of_prefix(std::string prefix) {
  while (prefix.ends_with('\xff'))
    prefix.pop_back();
  if (!prefix.empty())
    prefix.back() = static_cast<char>(static_cast<uint8_t>(prefix.back()) + 1);
  return prefix;
}

inline uint32_t checksum_of(std::string_view bytes) {
  return crc32c(std::as_bytes(std::span{bytes}));
}

/// A table's digest is the sum of these, so it doesn't depend on where the records are.
inline uint64_t digest_of(std::string_view key, std::string_view value) {
  return rng::mix(uint64_t{checksum_of(key)} << 32 | checksum_of(value));
}

} // namespace caucus::records
