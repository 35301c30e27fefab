#include "actors/modules/common/causes.hpp"

#include <openssl/sha.h>

namespace caucus::modules {

std::string salted_hash(const machine_context& context, std::string_view bytes) {
  constexpr size_t hash_bytes = 16;
  const auto salted = messaging::encode(context.salt).append(bytes);
  std::string hash(SHA256_DIGEST_LENGTH, '\0');
  if (SHA256(reinterpret_cast<const unsigned char*>(salted.data()), salted.size(),
             reinterpret_cast<unsigned char*>(hash.data()))
      == nullptr)
    throw std::bad_alloc{};
  hash.resize(hash_bytes);
  return hash;
}

} // namespace caucus::modules
