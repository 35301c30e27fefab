#pragma once

#include "actors/modules/timers/commands.hpp"
#include "actors/records/record_store.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space timer_by_time{'t'};
inline constexpr messaging::key_space timer{'u'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

struct stored_timer {
  int64_t due_ns = 0;
  handlers::encoded_message content{};
  bool is_parked = false; ///< It became due while its actor was paused.
  uint64_t cause = 0;
};

template <class F>
caf::error inspect(F& f, stored_timer& x) {
  auto failed = f(x.due_ns, x.content);
  return failed ? failed : inspect_with_cause(f, x.is_parked, x.cause);
}

/// Calls `remove` with the number of each key that consists of the prefix and a number.
void remove_numbered(const records::record_store& table, const std::string& prefix,
                     const std::function<void(uint64_t)>& remove);

/// A group's pending timers. Each is a record under its actor's name, and a second record puts it
/// into the order of time. Replicated and deterministic.
class timer_table {
public:
  struct due_timers {
    std::vector<timer_id> ids{}; ///< The earliest first.
    int64_t next_ns = never_ns;  ///< No other timer is due before this time.
  };

  explicit timer_table(records::record_store& table) : table_{table} {}

  void add(const timer_id& id, const stored_timer& timer);
  [[nodiscard]] std::optional<stored_timer> find(const timer_id& id) const;
  /// `add` for a timer from another shard, whose number and time another actor's timer may have
  /// too. It then comes some nanoseconds later.
  void add_imported(const timer_id& id, stored_timer timer);
  /// Returns nothing if the timer has come or was cancelled.
  std::optional<stored_timer> remove(const timer_id& id);
  void remove_all_of(const std::string& actor);

  [[nodiscard]] due_timers find_due(int64_t now_ns, size_t count_max) const;
  /// An actor's oldest timers, by number.
  [[nodiscard]] std::map<uint64_t, stored_timer> list(std::string_view actor,
                                                      size_t count_max) const;
  /// Stops counting at `count_max`.
  [[nodiscard]] uint64_t count_of(std::string_view actor, uint64_t count_max) const;
  [[nodiscard]] uint64_t size() const noexcept { return size_; }

  /// Call this for each record of a timer that is copied from an outcome.
  void note_copied(std::string_view key, bool was_there, bool is_there);
  /// Call this when the table's records have been replaced.
  void restore(uint64_t size);

private:
  records::record_store& table_;
  uint64_t size_ = 0;
  /// No timer has a lower key. Scans begin here, so that they skip the erased records of the past.
  mutable std::string lowest_key_ = make_key(key_spaces::timer_by_time);
};

} // namespace caucus::messaging
