#pragma once

#include "apps/kv/store/operations.hpp"
#include "transport/http/exchange.hpp"

#include <caucus/error.hpp>

#include <optional>
#include <vector>

namespace kv {

/// A key's entity tag is the revision of its last put, in quotes.
std::string entity_tag(int64_t revision);

/// What `If-Match` and `If-None-Match` ask of a key (RFC 9110, 13.1).
class precondition {
public:
  /// Refuses what can't be obeyed.
  static caucus::result<precondition> read(const caucus::http::exchange& from);

  [[nodiscard]] bool is_none() const noexcept { return !match_ && !none_match_; }
  // `revision`: of the key's last put; 0: there is no such key.
  [[nodiscard]] bool passes_if_match(int64_t revision) const {
    return !match_ || match_->has(revision);
  }
  [[nodiscard]] bool passes_if_none_match(int64_t revision) const {
    return !none_match_ || !none_match_->has(revision);
  }
  /// The same for a transaction. Nothing: `If-Match` has several tags, which conditions can't say.
  [[nodiscard]] std::optional<std::vector<condition>> conditions_of(const std::string& key) const;

private:
  /// The value of one header.
  struct tags {
    bool is_any = false; ///< `*`
    std::vector<int64_t> revisions;

    static std::optional<tags> parse(std::string_view text, bool counts_weak);
    [[nodiscard]] bool has(int64_t revision) const;
  };

  std::optional<tags> match_;
  std::optional<tags> none_match_;
};

} // namespace kv
