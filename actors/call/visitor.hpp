#pragma once

#include "actors/messaging/formats.hpp"
#include "caucus/end_user.hpp"

#include <cstdint>
#include <optional>

namespace caucus {

template <class F>
auto inspect(F& f, end_user& x) {
  return f(x.subject, x.issuer, x.roles, x.claims);
}

namespace handlers {

/// A user, a caller or an anonymous sender, as the gateway has put it into a request.
struct visitor {
  uint32_t rule = 0; ///< The id of a query that must return true; 0 if the gateway has decided.
  end_user user{};
};

template <class F>
auto inspect(F& f, visitor& x) {
  return f(x.rule, x.user);
}

/// The sender of a request. It is decoded only if a handler asks for it.
class encoded_sender {
public:
  /// The bytes of a `visitor`, or none for a trusted sender.
  explicit encoded_sender(std::string_view bytes, const messaging::envelope* message = nullptr)
    : bytes_{bytes}, origin_{message} {}

  [[nodiscard]] uint32_t rule() const;
  [[nodiscard]] const end_user& user() const;
  /// The call's random numbers are the same after a restore.
  bool is_seeded = false;
  /// Null unless an actor has sent the message.
  [[nodiscard]] const messaging::envelope* origin() const noexcept { return origin_; }

private:
  std::string_view bytes_;
  const messaging::envelope* origin_;
  mutable std::optional<end_user> user_;
};

} // namespace handlers

const end_user& trusted_sender() noexcept;
/// The reply if a visitor's rule doesn't hold. No result and no `key_verdict` begins like this.
inline constexpr std::string_view denied_reply = "\xff\xff";

} // namespace caucus
