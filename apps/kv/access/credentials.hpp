#pragma once

#include <string>

namespace kv {

/// What a client has shown with its request. A token takes precedence over a certificate.
struct credentials {
  std::string token_digest{}; ///< The SHA-256 of the client's token.
  std::string user{};         ///< A user who is identified already, as by a certificate.

  [[nodiscard]] bool is_empty() const noexcept { return token_digest.empty() && user.empty(); }
};

} // namespace kv
