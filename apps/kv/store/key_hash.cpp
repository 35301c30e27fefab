#include "apps/kv/store/key_hash.hpp"

#include "base/crc32c.hpp"

#include <array>

namespace kv {

namespace {

uint32_t add_to_hash(uint32_t hash, int64_t number) {
  std::array<std::byte, sizeof number> bytes{};
  for (size_t i = 0; i < bytes.size(); ++i)
    bytes.at(i) = static_cast<std::byte>(static_cast<uint64_t>(number) >> (8 * i));
  return caucus::crc32c(bytes, hash);
}

uint32_t add_to_hash(uint32_t hash, const std::string& text) {
  return caucus::crc32c(std::as_bytes(std::span{text}),
                        add_to_hash(hash, static_cast<int64_t>(text.size())));
}

} // namespace

uint32_t hash_of_keys(const key_space& keys, int64_t revision) {
  const std::string zero(1, '\0');
  uint32_t hash = add_to_hash(0, revision);
  for (const auto& entry :
       keys.range({.key = zero, .range_end = zero, .revision = revision}).records) {
    hash = add_to_hash(add_to_hash(hash, entry->key), entry->value);
    for (const auto number : {entry->created, entry->modified, entry->version, entry->lease})
      hash = add_to_hash(hash, number);
  }
  return hash;
}

} // namespace kv
