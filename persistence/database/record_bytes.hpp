#pragma once

// Keys and values as snapshots and outcomes have them (docs/internals/typed-values.md).

#include "persistence/database/database.hpp"

#include <map>
#include <utility>

namespace caucus::persistence {

/// All keys are lower than this one.
inline constexpr std::string_view end_of_keys = "\xff";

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

inline void append_record(std::string& to, const table_record& x) {
  append_length(to, x.key.size());
  append_length(to, x.value ? x.value->size() + 1 : 0);
  to.append(x.key).append(x.value.value_or(""));
}

/// Removes the first record from the bytes. Nothing: they don't begin with a whole one.
[[gnu::always_inline]] inline std::optional<table_record> take_record(std::string_view& from) {
  // Every path returns this variable, so that it isn't copied: that would stall the processor.
  std::optional<table_record> found;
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

/// The keys [first, second).
using key_ranges = std::map<std::string, std::string, std::less<>>;
/// Gets a key and its value. Returns whether to go on.
using record_visitor = std::function<bool(std::string_view, std::string_view)>;
using range_scanner = std::function<result<void>(key_range, const record_visitor&)>;
using byte_sink = std::function<result<void>(std::span<const std::byte>)>;

/// Writes all records but those `left_out` in chunks, as the end of a snapshot.
result<void> write_chunks(const range_scanner& scan, const key_ranges& left_out,
                          const byte_sink& into);

} // namespace caucus::persistence
