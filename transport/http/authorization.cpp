#include "transport/http/authorization.hpp"

#include "base/ascii_case.hpp"
#include "base/base64.hpp"
#include "transport/http/percent.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <stdexcept>

namespace caucus::http {

namespace {

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1); // npos + 1 is 0.
}

std::string_view after_scheme(std::string_view authorization, const char* scheme) {
  const auto space = authorization.find(' ');
  if (space == authorization.npos || !equal_without_case(authorization.substr(0, space), scheme))
    return {};
  return without_blanks(authorization.substr(space));
}

} // namespace

std::string_view bearer_token(std::string_view authorization) {
  return after_scheme(authorization, "Bearer");
}

std::string basic_password(std::string_view authorization) {
  const auto both = from_base64(after_scheme(authorization, "Basic")).value_or("");
  const auto colon = both.find(':');
  return colon == both.npos ? std::string{} : both.substr(colon + 1);
}

std::string basic_user(std::string_view authorization) {
  const auto both = from_base64(after_scheme(authorization, "Basic")).value_or("");
  return both.substr(0, both.find(':'));
}

std::string cookie_value(std::string_view cookies, const char* name) {
  while (!cookies.empty()) {
    const auto cookie = cookies.substr(0, cookies.find(';'));
    cookies.remove_prefix(std::min(cookies.size(), cookie.size() + 1));
    const auto equals = cookie.find('=');
    if (equals == cookie.npos || without_blanks(cookie.substr(0, equals)) != name)
      continue;
    auto value = without_blanks(cookie.substr(equals + 1));
    if (value.size() >= 2 && value.front() == '"' && value.back() == '"')
      value = value.substr(1, value.size() - 2);
    return from_percent(value).value_or(""); // Web frameworks encode the `+/=` of Base64.
  }
  return {};
}

token_digest digest_of_token(std::string_view token) {
  // With EVP_sha256(), OpenSSL would look the algorithm up for each token.
  static const auto* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  token_digest digest{};
  if (EVP_Digest(token.data(), token.size(), digest.data(), nullptr, algorithm, nullptr) != 1)
    throw std::runtime_error{"OpenSSL can't compute SHA-256"};
  return digest;
}

} // namespace caucus::http
