#include "apps/kv/access/secrets.hpp"

#include "transport/tls/secret.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>
#include <crypt.h>
#include <memory>
#include <stdexcept>

namespace kv {

namespace {

/// `setting` is a salt or a whole hash. Returns an empty string if libxcrypt refuses it.
std::string run_bcrypt(std::string_view password, const char* setting) {
  constexpr size_t password_bytes_max = 72;
  if (password.find('\0') != password.npos)
    return {};
  const auto state = std::make_unique<crypt_data>();
  const std::string phrase{password.substr(0, password_bytes_max)};
  const char* hash = crypt_rn(phrase.c_str(), setting, state.get(), sizeof *state);
  return hash == nullptr ? "" : hash;
}

} // namespace

std::optional<std::string> hash_password(std::string_view password, unsigned cost) {
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> salt{};
  // Without random bytes as an argument, libxcrypt gets them from the operating system.
  if (crypt_gensalt_rn("$2b$", cost, nullptr, 0, salt.data(), salt.size()) == nullptr)
    throw std::runtime_error{"libxcrypt can't make a salt for bcrypt"};
  auto hash = run_bcrypt(password, salt.data());
  return hash.empty() ? std::nullopt : std::optional{std::move(hash)};
}

bool matches_hash(std::string_view password, const std::string& hash) {
  if (!hash.starts_with("$2"))
    return false;
  const auto computed = run_bcrypt(password, hash.c_str());
  return computed.size() == hash.size()
         && CRYPTO_memcmp(computed.data(), hash.data(), hash.size()) == 0;
}

std::string make_token() { return caucus::tls::random_hex(24); }

std::string digest_of_token(std::string_view token) {
  // Looking the algorithm up for each request would cost more than the hash.
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  if (EVP_Digest(token.data(), token.size(), digest.data(), nullptr, algorithm, nullptr) != 1)
    throw std::runtime_error{"OpenSSL can't compute SHA-256"};
  return {digest.begin(), digest.end()};
}

} // namespace kv
