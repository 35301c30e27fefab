#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace kv {

/// Hashes a password with bcrypt and a random salt. It takes about 60 ms with a `cost` of 10, and
/// twice as long with each step. As in etcd, only the first 72 bytes count.
/// @returns nothing if the password contains a zero byte, which libxcrypt can't hash.
std::optional<std::string> hash_password(std::string_view password, unsigned cost);
/// Takes as long as `hash_password`. Only a hash in bcrypt's format can match.
bool matches_hash(std::string_view password, const std::string& hash);

/// Returns 192 random bits as text.
std::string make_token();
/// The SHA-256 of a token.
std::string digest_of_token(std::string_view token);

} // namespace kv
