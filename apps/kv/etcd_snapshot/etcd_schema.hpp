#pragma once

// The names and the keys in etcd's database. Its numbers are big-endian.

#include <cstdint>
#include <string>
#include <string_view>

namespace kv::schema {

inline constexpr std::string_view key_bucket = "key";
inline constexpr std::string_view lease_bucket = "lease";
inline constexpr std::string_view meta_bucket = "meta";
inline constexpr std::string_view auth_bucket = "auth";
inline constexpr std::string_view user_bucket = "authUsers";
inline constexpr std::string_view role_bucket = "authRoles";
inline constexpr std::string_view member_bucket = "members";
inline constexpr std::string_view alarm_bucket = "alarm";

// Keys in the bucket `meta`.
inline constexpr std::string_view scheduled_compaction = "scheduledCompactRev";
inline constexpr std::string_view finished_compaction = "finishedCompactRev";
// Keys in the bucket `auth`.
inline constexpr std::string_view auth_enabled = "authEnabled";
inline constexpr std::string_view auth_revision = "authRevision";

inline constexpr size_t number_bytes = 8;
/// The revision, a separator, and the position of the change in its revision.
inline constexpr size_t revision_key_bytes = 2 * number_bytes + 1;
inline constexpr char revision_separator = '_';
/// Follows the key of a change that is a deletion.
inline constexpr char tombstone_mark = 't';

inline std::string encode_number(uint64_t number) {
  std::string bytes(number_bytes, '\0');
  for (auto i = number_bytes; i-- > 0; number >>= 8)
    bytes[i] = static_cast<char>(number & 0xff);
  return bytes;
}

/// Decodes the first eight bytes.
inline uint64_t decode_number(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes.substr(0, number_bytes))
    number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

inline std::string revision_key(int64_t revision, uint64_t position = 0) {
  return encode_number(static_cast<uint64_t>(revision)) + revision_separator
         + encode_number(position);
}

} // namespace kv::schema
