#pragma once

#include <optional>
#include <string>

namespace caucus::outside {

/// A key of the Standard Webhooks specification.
struct signing_key {
  bool is_symmetric = true; ///< HMAC-SHA256, or else Ed25519.
  std::string bytes{};

  /// Reads `whsec_BASE64` or `whsk_BASE64`.
  static std::optional<signing_key> parse(std::string_view text);
  /// One element of the header `webhook-signature`.
  [[nodiscard]] std::string sign(std::string_view content) const;
};

} // namespace caucus::outside
