#include "actors/users/token_rules.hpp"

#include "actors/json/parse.hpp"
#include "actors/users/json_members.hpp"
#include "base/ascii_case.hpp"
#include "base/base64.hpp"

#include <charconv>
#include <span>

namespace caucus::users {

namespace {

using json_value = json_codec::value;

constexpr size_t subject_bytes_max = 255; // OpenID Connect Core 1.0, section 2
constexpr size_t user_bytes_max = 4096;
/// The provider's clock may be ahead by so much.
constexpr int64_t clock_tolerance_ms = 60'000;

error invalid_token(const std::string& cause) {
  return {errc::identity_mismatch, "the token " + cause};
}

json_value decode_part(std::string_view part) {
  auto parsed = json_codec::parse(from_base64(part).value_or(""));
  return parsed ? *std::move(parsed) : json_value{};
}

std::optional<int64_t> read_time_ms(const json_value& claim) {
  constexpr double seconds_max = 1e15;
  double seconds = 0;
  if (claim.is != json_value::type::number
      || std::from_chars(claim.text.data(), claim.text.data() + claim.text.size(), seconds).ec
           != std::errc{})
    return std::nullopt;
  return static_cast<int64_t>(std::clamp(seconds, 0.0, seconds_max) * 1000);
}

/// The texts, numbers and truth values of a claim. Unless a claim has the whole name, dots lead
/// into objects.
std::vector<std::string> values_of(const json_value& payload, std::string_view name) {
  const auto* object = &payload;
  for (size_t dot = 0;
       member_of(*object, name).is == json_value::type::null && (dot = name.find('.')) != name.npos;
       name.remove_prefix(dot + 1))
    object = &member_of(*object, name.substr(0, dot));
  const auto* claim = &member_of(*object, name);
  std::vector<std::string> values;
  for (const auto& one :
       claim->is == json_value::type::array ? std::span{claim->children} : std::span{claim, 1})
    if (!one.text.empty() && one.is != json_value::type::null)
      values.push_back(one.text);
  return values;
}

result<void> check_header(const json_value& header) {
  if (member_of(header, "crit").is != json_value::type::null)
    return invalid_token("needs an extension (crit)");
  const auto type = to_lower_case(std::string{text_of(header, "typ")});
  if (!type.empty() && type != "jwt" && type != "at+jwt" && type != "application/at+jwt")
    return invalid_token("is neither an access token nor an ID token (typ)");
  return {};
}

/// Returns the expiry.
result<int64_t> check_claims(const token_rules& rules, const json_value& payload, int64_t now_ms) {
  if (text_of(payload, "iss") != rules.issuer)
    return invalid_token("has another issuer (iss) than the node's oidc-issuer");
  if (std::ranges::count(values_of(payload, "aud"), rules.audience) == 0)
    return invalid_token("is for another audience (aud) than the node's oidc-audience");
  const auto expires_ms = read_time_ms(member_of(payload, "exp"));
  if (!expires_ms || *expires_ms <= now_ms)
    return invalid_token(expires_ms ? "has expired" : "has no expiry (exp)");
  if (member_of(payload, "nbf").is != json_value::type::null
      && read_time_ms(member_of(payload, "nbf")).value_or(INT64_MAX) > now_ms + clock_tolerance_ms)
    return invalid_token("isn't valid yet (nbf)");
  return *expires_ms;
}

result<end_user> read_user(const token_rules& rules, const json_value& payload) {
  end_user user{std::string{text_of(payload, "sub")}, rules.issuer,
                values_of(payload, rules.roles_claim)};
  if (user.subject.empty() || user.subject.size() > subject_bytes_max)
    return invalid_token("needs a subject (sub) of 1 to " + std::to_string(subject_bytes_max)
                         + " bytes");
  constexpr size_t bytes_for_each = 8;
  size_t bytes = 0;
  for (const auto& role : user.roles)
    bytes += bytes_for_each + role.size();
  for (const auto& name : rules.claims)
    for (auto& value : values_of(payload, name)) {
      bytes += bytes_for_each + name.size() + value.size();
      user.claims.emplace_back(name, std::move(value));
    }
  if (bytes > user_bytes_max)
    return invalid_token("has more than " + std::to_string(user_bytes_max)
                         + " bytes of roles and chosen claims");
  return user;
}

} // namespace

bool has_token_shape(std::string_view text) {
  const auto first = text.find('.');
  return first != text.npos && text.find('.', first + 1) == text.rfind('.');
}

result<session> token_rules::verify(std::string_view token, const key_set& keys,
                                    int64_t now_ms) const {
  const auto content = token.substr(0, token.rfind('.'));
  const auto header = decode_part(content.substr(0, content.find('.')));
  const auto payload = decode_part(content.substr(content.find('.') + 1));
  if (!has_token_shape(token) || header.is != json_value::type::object
      || payload.is != json_value::type::object)
    return invalid_token("isn't a JSON Web Token");
  // These come first, so that a token for another service makes no node fetch keys.
  const auto known = check_header(header);
  const auto expires_ms = known ? check_claims(*this, payload, now_ms) : known.reason();
  auto user = expires_ms ? read_user(*this, payload) : expires_ms.reason();
  if (!user)
    return user.reason();
  switch (keys.check(text_of(header, "alg"), text_of(header, "kid"), content,
                     from_base64(token.substr(content.size() + 1)).value_or(""))) {
    case signature_check::valid: return session{*std::move(user), *expires_ms};
    case signature_check::unknown_key:
      return error{errc::not_found, "the token isn't signed with a key of the issuer"};
    case signature_check::unknown_algorithm:
      return invalid_token("isn't signed with RSA, ECDSA or Ed25519 (alg)");
    case signature_check::invalid: break;
  }
  return invalid_token("has a wrong signature");
}

} // namespace caucus::users
