#pragma once

// One key and its value, as snapshots and outcomes have them (docs/internals/typed-values.md).

#include "base/crc32c.hpp"
#include "base/rng.hpp"
#include "persistence/database/database.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::records {

using record = persistence::table_record;

/// All keys are lower than this one.
inline constexpr std::string_view end_of_keys = "\xff";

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

inline void append_length(std::string& to, uint64_t length) {
  for (; length >= 0x80; length >>= 7)
    to.push_back(static_cast<char>(length | 0x80));
  to.push_back(static_cast<char>(length));
}

inline std::optional<uint64_t> take_length(std::string_view& from) {
  uint64_t length = 0;
  for (unsigned shift = 0; shift < 35 && !from.empty(); shift += 7) {
    const auto next = static_cast<unsigned char>(from.front());
    from.remove_prefix(1);
    length |= uint64_t{next & 0x7fU} << shift;
    if (next < 0x80)
      return length;
  }
  return std::nullopt;
}

inline void append_bytes(std::string& to, std::string_view bytes) {
  append_length(to, bytes.size());
  to.append(bytes);
}

inline std::optional<std::string_view> take_bytes(std::string_view& from) {
  const auto length = take_length(from);
  if (!length || *length > from.size())
    return std::nullopt;
  return std::exchange(from, from.substr(*length)).substr(0, *length);
}

inline void append_record(std::string& to, const record& x) {
  append_length(to, x.key.size());
  append_length(to, x.value ? x.value->size() + 1 : 0);
  to.append(x.key).append(x.value.value_or(""));
}

/// Removes the first record from the bytes. Nothing: they don't begin with a whole one.
[[gnu::always_inline]] inline std::optional<record> take_record(std::string_view& from) {
  // Every path returns this variable, so that it isn't copied: that would stall the processor.
  std::optional<record> found;
  const auto key_bytes = take_length(from);
  const auto tagged_bytes = take_length(from);
  if (!key_bytes || !tagged_bytes)
    return found;
  const auto value_bytes = *tagged_bytes == 0 ? 0 : *tagged_bytes - 1;
  if (from.size() < *key_bytes + value_bytes)
    return found;
  found.emplace().key = {from.data(), *key_bytes};
  if (*tagged_bytes != 0)
    found->value.emplace(from.data() + *key_bytes, value_bytes);
  from.remove_prefix(*key_bytes + value_bytes);
  return found;
}

} // namespace caucus::records
