#pragma once

#include "actors/modules/feed/commands.hpp"
#include "actors/tables/record_store.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space change{'s'}; ///< `tables::is_derived`

} // namespace caucus::key_spaces

namespace caucus::data {

/// The latest changes of a shard's actors, numbered without gaps. Replicated and deterministic.
class change_feed {
public:
  static constexpr uint64_t keep_seconds_max = uint64_t{366} * 24 * 3600;

  explicit change_feed(tables::record_store& table) : table_{table} {}

  [[nodiscard]] const feed_settings& settings() const noexcept { return settings_; }
  [[nodiscard]] bool was_used() const noexcept { return end_ != 0; }
  [[nodiscard]] uint64_t size() const noexcept { return end_ - first_; }

  void configure(const apply_context& now, const feed_settings& wanted);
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
  void discard_trimmed();

  tables::record_store& table_;
  feed_settings settings_ = default_settings;
  uint64_t first_ = 0;
  uint64_t end_ = 0;
  uint64_t history_ = 0; ///< See `feed_position`.
};

} // namespace caucus::data
