#pragma once

#include "apps/kv/store/operations.hpp"
#include "transport/http/exchange.hpp"

#include <caucus/error.hpp>

#include <optional>
#include <vector>

namespace kv {

/// A key's entity tag is the revision of its last put, in quotes.
std::string entity_tag(int64_t revision);

/// The conditions that `If-Match` and `If-None-Match` put on a key (RFC 9110, 13.1).
class precondition {
public:
  /// Fails for malformed headers, and for conditional headers that the store doesn't support.
  static caucus::result<precondition> read(const caucus::http::exchange& exchange);

  [[nodiscard]] bool is_empty() const noexcept { return !match_ && !none_match_; }
  // `revision` is that of the key's last put, or 0 if the key doesn't exist.
  [[nodiscard]] bool passes_if_match(int64_t revision) const {
    return !match_ || match_->has(revision);
  }
  [[nodiscard]] bool passes_if_none_match(int64_t revision) const {
    return !none_match_ || !none_match_->has(revision);
  }
  /// Converts the headers to the conditions of a transaction. Returns nothing if `If-Match` has
  /// several tags, because a transaction can't express alternatives.
  [[nodiscard]] std::optional<std::vector<condition>> conditions_of(const std::string& key) const;

private:
  /// The parsed value of one header.
  struct tags {
    bool is_any = false; ///< Whether the value is `*`.
    std::vector<int64_t> revisions;

    static std::optional<tags> parse(std::string_view text, bool allows_weak);
    [[nodiscard]] bool has(int64_t revision) const;
  };

  std::optional<tags> match_;
  std::optional<tags> none_match_;
};

} // namespace kv
