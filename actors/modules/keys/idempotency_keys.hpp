#pragma once

#include "actors/modules/keys/commands.hpp"
#include "actors/records/record_store.hpp"
#include "caucus/state_machine.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space idempotency_key{'k'};
inline constexpr messaging::key_space key_sweep{'w'};
inline constexpr messaging::key_space key_expiry{'x'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

/// The results of a group's commands with idempotency keys, as records of its table
/// (docs/internals/typed-values.md). Replicated and deterministic: keys expire by the log's time.
class idempotency_keys {
public:
  /// One use of a key.
  struct use {
    std::string_view actor; ///< Each actor has its own keys.
    std::string_view key;
    uint64_t request_hash = 0;
    uint64_t timeout_ms = 0;
  };

  explicit idempotency_keys(records::record_store& table) : table_{table} {}

  /// The reply to a request that mustn't be executed; nothing if the key is unknown or expired.
  [[nodiscard]] std::optional<std::string> find(const apply_context& now, const use& x) const;
  /// Remembers the result of a request, and removes some expired keys. Returns when the key
  /// expires.
  int64_t add(const apply_context& now, const use& x, std::string_view result);
  void remove_expired(const apply_context& now);
  /// The log time from which `remove_expired` has work, or `never_ns`.
  [[nodiscard]] int64_t next_sweep_ns() const;

private:
  void remove(const std::string& record_key);

  records::record_store& table_;
};

} // namespace caucus::messaging
