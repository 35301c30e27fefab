#pragma once

#include "actors/modules/feed/commands.hpp"
#include "actors/records/record_store.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space change{'s'}; ///< `records::is_derived`
inline constexpr messaging::key_space feed_limit{'b'};

} // namespace caucus::key_spaces

namespace caucus::data {

/// The latest changes of a shard's actors, numbered without gaps. Replicated and deterministic.
class change_feed {
public:
  static constexpr uint64_t keep_seconds_max = uint64_t{366} * 24 * 3600;

  explicit change_feed(records::record_store& table) : table_{table} {}

  [[nodiscard]] const feed_settings& settings() const noexcept { return settings_; }
  [[nodiscard]] bool was_used() const noexcept { return end_ != 0; }
  [[nodiscard]] uint64_t size() const noexcept { return end_ - first_; }

  void configure(const apply_context& now, const feed_settings& wanted);
  /// Returns the limit in force, which 0 leaves as it is.
  uint64_t limit_bytes(uint64_t wanted);
  /// The feed must be on.
  void add(const apply_context& now, std::string_view actor,
           const std::optional<std::string>& state);
  [[nodiscard]] int64_t next_trim_ns() const;
  void trim(const apply_context& now);
  [[nodiscard]] reply<shard_feed_page> read(const feed_query& query) const;

  /// Call this before the head of a snapshot is read.
  void reset() {
    settings_ = default_settings;
    first_ = end_ = history_ = 0;
    end_offset_.reset();
  }
  template <class F>
  friend auto inspect(F& f, change_feed& x) {
    return f(x.settings_, x.first_, x.end_, x.history_);
  }

private:
  static constexpr feed_settings default_settings{.keep_seconds = uint64_t{24} * 3600,
                                                  .keep_changes = 100'000};

  void advance(const apply_context& now);
  [[nodiscard]] int64_t expiry_of(uint64_t number) const;
  [[nodiscard]] uint64_t history_before(uint64_t number) const;
  [[nodiscard]] uint64_t keep_bytes() const;
  /// Returns the offset of a new change with so many bytes, and makes room for it.
  uint64_t take_offset(uint64_t bytes);
  /// The bytes of all changes since the feed was last empty.
  uint64_t& end_offset();
  void trim_bytes(uint64_t end, uint64_t kept);
  /// Trims the oldest changes, up to the first that isn't `is_too_old`.
  void trim_while(const std::function<bool(uint64_t number)>& is_too_old);
  void discard_trimmed();

  records::record_store& table_;
  feed_settings settings_ = default_settings;
  uint64_t first_ = 0;
  uint64_t end_ = 0;
  uint64_t history_ = 0;               ///< See `feed_position`.
  std::optional<uint64_t> end_offset_; ///< Only in a draft, once it has needed that.
};

} // namespace caucus::data
