#pragma once

#include <caucus/shared_map.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace kv {

struct login_token {
  std::string user;
  int64_t expiry_ms = 0; ///< In the log's time.

  friend bool operator==(const login_token&, const login_token&) = default;
};

/// The tokens of the users who have logged in. It holds only their SHA-256 digests, so a copy of
/// the log or a backup lets nobody act as a user.
class token_table {
public:
  using token_map = caucus::shared_map<std::string, login_token>;
  /// Beyond this number, each new token replaces the one that would expire first.
  static constexpr size_t tokens_max = 100'000;

  token_table() = default;
  explicit token_table(token_map tokens);

  /// Indexed by digest.
  [[nodiscard]] const token_map& tokens() const noexcept { return tokens_; }
  /// Returns null if the token is unknown or has expired.
  [[nodiscard]] const login_token* find(const std::string& digest) const;
  [[nodiscard]] std::optional<int64_t> next_expiry_ms() const;

  void add(const std::string& digest, login_token token);
  /// Postpones the expiry of a token, if it is still valid.
  void renew(const std::string& digest, int64_t expiry_ms);
  void remove_expired(int64_t now_ms);
  void remove_all_of(const std::string& user);

private:
  void remove(const std::string& digest);

  token_map tokens_;
  /// A set of the pairs of each token's expiry and digest.
  caucus::shared_map<std::pair<int64_t, std::string>, bool> by_expiry_;
};

} // namespace kv
