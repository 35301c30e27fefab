#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/records/record_store.hpp"
#include "caucus/effects.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space timer_by_name{'y'};
inline constexpr messaging::key_space timer_name{'z'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

/// The names and periods of one actor's timers. They stand beside the timers, whose records are the
/// same with and without a name. Replicated and deterministic.
class timer_names {
public:
  using stored_naming = std::pair<std::string, int64_t>; ///< The name and the period.

  static std::string key_of_naming(std::string_view actor, uint64_t id) {
    return with_number(actor_prefix(key_spaces::timer_name, actor), id);
  }

  timer_names(records::record_store& table, std::string_view actor)
    : table_{table}, actor_{actor} {}

  /// Returns the timer that has had the name so far.
  std::optional<uint64_t> assign(const handlers::timer_naming& naming);
  [[nodiscard]] std::optional<handlers::timer_naming> find(uint64_t id) const;
  std::optional<handlers::timer_naming> remove(uint64_t id);
  void clear();

private:
  [[nodiscard]] std::string key_of(uint64_t id) const { return key_of_naming(actor_, id); }
  [[nodiscard]] std::string key_of(const std::string& name) const {
    return actor_prefix(key_spaces::timer_by_name, actor_) + name;
  }

  records::record_store& table_;
  std::string_view actor_;
};

} // namespace caucus::messaging
