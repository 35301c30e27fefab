#pragma once

#include <openssl/evp.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace kv {

/// Computes a SHA-256 piece by piece, with OpenSSL.
class sha256 {
public:
  static constexpr size_t digest_bytes = 32;

  sha256() { check(context_ && EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) == 1); }

  void add(std::string_view bytes) {
    check(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1);
  }

  /// Call it once.
  std::string finish() {
    std::string digest(digest_bytes, '\0');
    auto* into = reinterpret_cast<unsigned char*>(digest.data());
    check(EVP_DigestFinal_ex(context_.get(), into, nullptr) == 1);
    return digest;
  }

private:
  static void check(bool has_succeeded) {
    if (!has_succeeded)
      throw std::runtime_error{"OpenSSL can't compute SHA-256"};
  }

  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context_{EVP_MD_CTX_new(),
                                                                   &EVP_MD_CTX_free};
};

} // namespace kv
