#pragma once

#include "caucus/end_user.hpp"
#include "transport/http/exchange.hpp"

#include <cstdint>

namespace caucus::users {

/// A verified token, or an anonymous visitor.
struct session {
  end_user user{};
  int64_t expires_ms = INT64_MAX; ///< Since 1970.
};

using session_ptr = std::shared_ptr<const session>;

/// A request that may have come from a visitor.
class visitor_exchange : public http::exchange {
public:
  /// Null for a trusted sender.
  [[nodiscard]] virtual const session* visitor() const noexcept = 0;
  [[nodiscard]] virtual bool has_expired() const = 0;
};

/// Null for a trusted sender.
inline const session* visitor_of(const http::exchange& x) {
  const auto* known = dynamic_cast<const visitor_exchange*>(&x);
  return known != nullptr ? known->visitor() : nullptr;
}

/// Whether the request's token has expired since it was admitted.
inline bool has_expired(const http::exchange& x) {
  const auto* known = dynamic_cast<const visitor_exchange*>(&x);
  return known != nullptr && known->has_expired();
}

} // namespace caucus::users
