#pragma once

#include <array>
#include <string>
#include <string_view>

namespace caucus::http {

// Where requests carry tokens. Each function returns an empty text if the header has none.

/// The token in the value of `Authorization: Bearer TOKEN` (RFC 6750).
std::string_view bearer_token(std::string_view authorization);

/// The password in the value of `Authorization: Basic …` (RFC 7617). The user name is ignored.
std::string basic_password(std::string_view authorization);

/// The user name in the same header.
std::string basic_user(std::string_view authorization);

/// The first cookie of this name in the value of `Cookie`, without quotes and percent-encoding.
std::string cookie_value(std::string_view cookies, const char* name);

/// SHA-256. Tokens are only compared by their digests, so the time that a comparison takes doesn't
/// depend on how much of a token was guessed right.
using token_digest = std::array<unsigned char, 32>;
token_digest digest_of_token(std::string_view token);

} // namespace caucus::http
