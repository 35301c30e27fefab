#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/tables/record_store.hpp"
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
  timer_names(tables::record_store& table, std::string_view actor) : table_{table}, actor_{actor} {}

  /// Returns the timer that has had the name so far.
  std::optional<uint64_t> assign(const handlers::timer_naming& naming);
  [[nodiscard]] std::optional<handlers::timer_naming> find(uint64_t id) const;
  std::optional<handlers::timer_naming> remove(uint64_t id);
  void clear();

private:
  [[nodiscard]] std::string key_of(uint64_t id) const {
    return with_number(actor_prefix(key_spaces::timer_name, actor_), id);
  }
  [[nodiscard]] std::string key_of(const std::string& name) const {
    return actor_prefix(key_spaces::timer_by_name, actor_) + name;
  }

  tables::record_store& table_;
  std::string_view actor_;
};

} // namespace caucus::messaging
