#include "apps/kv/access/token_table.hpp"

namespace kv {

token_table::token_table(token_map tokens) : tokens_{std::move(tokens)} {
  for (const auto& [digest, token] : tokens_)
    by_expiry_[{token.expiry_ms, digest}];
}

const login_token* token_table::find(const std::string& digest) const {
  const auto found = tokens_.find(digest);
  return found == tokens_.end() ? nullptr : &found->second;
}

std::optional<int64_t> token_table::next_expiry_ms() const {
  return by_expiry_.empty() ? std::nullopt : std::optional{by_expiry_.begin()->first.first};
}

void token_table::add(const std::string& digest, login_token token) {
  remove(digest);
  if (tokens_.size() >= tokens_max)
    remove(std::string{by_expiry_.begin()->first.second});
  by_expiry_[{token.expiry_ms, digest}];
  tokens_[digest] = std::move(token);
}

void token_table::renew(const std::string& digest, int64_t expiry_ms) {
  if (const auto* token = find(digest); token != nullptr && token->expiry_ms < expiry_ms)
    add(digest, {token->user, expiry_ms});
}

void token_table::remove_expired(int64_t now_ms) {
  while (!by_expiry_.empty() && by_expiry_.begin()->first.first <= now_ms)
    remove(std::string{by_expiry_.begin()->first.second});
}

void token_table::remove_all_of(const std::string& user) {
  for (const auto& [digest, token] : token_map{tokens_})
    if (token.user == user)
      remove(digest);
}

void token_table::remove(const std::string& digest) {
  if (const auto* token = find(digest)) {
    by_expiry_.erase({token->expiry_ms, digest});
    tokens_.erase(digest);
  }
}

} // namespace kv
