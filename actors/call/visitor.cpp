#include "actors/call/visitor.hpp"

#include "actors/messaging/formats.hpp"

namespace caucus {

namespace {

/// Marks a caller in the log. A caller has no subject, and a user always has one.
constexpr std::string_view issuer_of_callers = "caucus:caller";

} // namespace

end_user end_user::caller(std::vector<std::string> roles) {
  return {.issuer = std::string{issuer_of_callers}, .roles = std::move(roles)};
}

bool end_user::is_caller() const noexcept { return subject.empty() && issuer == issuer_of_callers; }

bool end_user::has_role(std::string_view role) const noexcept {
  return std::ranges::find(roles, role) != roles.end();
}

std::string end_user::claim(std::string_view name) const {
  const auto found = std::ranges::find(claims, name, &decltype(claims)::value_type::first);
  return found != claims.end() ? found->second : "";
}

const end_user& trusted_sender() noexcept {
  static const end_user sender{.is_trusted = true};
  return sender;
}

uint32_t handlers::encoded_sender::rule() const {
  return bytes_.empty() ? 0 : messaging::decode<uint32_t>(bytes_.substr(0, sizeof(uint32_t)));
}

const end_user& handlers::encoded_sender::user() const {
  if (bytes_.empty())
    return trusted_sender();
  if (!user_)
    user_ = messaging::decode<visitor>(bytes_).user;
  return *user_;
}

} // namespace caucus
