#pragma once

#include "transport/http/exchange.hpp"

namespace caucus::tls {
class peer_certificate;
}

namespace caucus::http {

/// What the connection of a request proves. `request::refusal` says whether it has a client's
/// rights; a caller's certificate doesn't give those.
enum class channel { plain, encrypted, caller_certificate };

/// The exchanges of `server`, which know their connection. Programs see only the base class.
class served_exchange : public exchange {
public:
  [[nodiscard]] virtual channel arrived_by() const noexcept = 0;
  /// The user that the connection's certificate names, or an empty string.
  [[nodiscard]] virtual std::string_view certified_user() const noexcept = 0;
  /// The certificate that was shown on a node's port, valid or not. Null without TLS.
  [[nodiscard]] virtual const tls::peer_certificate* certificate() const noexcept {
    return nullptr;
  }
  /// Continues the handling of the request on the server's thread, unless the exchange is over by
  /// then.
  virtual void resume(const std::function<void()>& handle) { handle(); }
};

/// An exchange of another origin than `server` counts as plain.
inline channel channel_of(const exchange& x) {
  const auto* served = dynamic_cast<const served_exchange*>(&x);
  return served != nullptr ? served->arrived_by() : channel::plain;
}

inline std::string_view certified_user_of(const exchange& x) {
  const auto* served = dynamic_cast<const served_exchange*>(&x);
  return served != nullptr ? served->certified_user() : std::string_view{};
}

} // namespace caucus::http
