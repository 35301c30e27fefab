#pragma once

#include "apps/kv/store/fault.hpp"

#include <caucus/shared_map.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace kv {

/// When a command is executed, by the log.
struct moment {
  int64_t ms = 0;
  uint64_t term = 0; ///< Of the leader that took it.
};

struct lease {
  int64_t ttl_s = 0;
  int64_t renewed_ms = 0;
  int64_t checked_ms = 0; ///< When it is looked at next.

  friend bool operator==(const lease&, const lease&) = default;
};

/// Which keys a lease has is stored with the keys.
struct stored_leases {
  caucus::shared_map<int64_t, lease> leases;
  int64_t now_ms = 0;
  uint64_t term = 0;
  int64_t led_since_ms = 0;
};

/// Makes the leases' time stand still while there is no leader. The times of leases are by this
/// clock, which is the log's time without the pauses.
struct lease_clock {
  int64_t election_ms = 0; ///< The election timeout; 0: the clock is off, and never pauses.
  int64_t paused_ms = 0;   ///< Of all pauses.
  int64_t resumed_ms = 0;  ///< When the last one ended.
};

/// The leases and the keys that end with them. A lease's holder may have had nobody to renew it
/// with while there was no leader. With the `lease_clock` that time doesn't count, and the holder
/// gets a moment afterwards. Without it, each lease has its whole time again after an election.
class lease_table {
public:
  lease_table() = default;
  explicit lease_table(stored_leases from, const lease_clock& clock = {});
  [[nodiscard]] stored_leases parts() const;

  [[nodiscard]] const lease_clock& clock() const noexcept { return clock_; }
  /// From now on, commands have to come by `next_check_ms`: any longer gap is a pause.
  void start_clock(int64_t election_ms) noexcept { clock_.election_ms = election_ms; }

  /// Each command says first when it is.
  void advance(const moment& now);

  fault grant(int64_t id, int64_t ttl_s);
  /// @returns false if there is no such lease.
  bool renew(int64_t id);
  void remove(int64_t id);
  [[nodiscard]] size_t size() const noexcept { return leases_.size(); }
  [[nodiscard]] bool contains(int64_t id) const { return leases_.contains(id); }
  [[nodiscard]] std::optional<lease> find(int64_t id) const;
  /// 0 if its time is over.
  [[nodiscard]] int64_t ms_left(const lease& x) const;
  [[nodiscard]] std::vector<int64_t> ids() const;

  void attach(int64_t id, const std::string& key);
  void detach(int64_t id, const std::string& key);
  [[nodiscard]] std::vector<std::string> keys_of(int64_t id) const;

  /// Some lease whose time is over.
  std::optional<int64_t> next_expired();
  /// When `next_expired` should be asked again, by the log's time.
  [[nodiscard]] std::optional<int64_t> next_check_ms() const;

private:
  struct none {
    friend bool operator==(none, none) = default;
  };

  [[nodiscard]] int64_t end_ms(const lease& x) const;
  /// The longest time between two commands while there are leases and a leader.
  [[nodiscard]] int64_t heartbeat_ms() const noexcept { return clock_.election_ms / 2; }

  caucus::shared_map<int64_t, lease> leases_;
  caucus::shared_map<std::pair<int64_t, std::string>, none> keys_;
  caucus::shared_map<std::pair<int64_t, int64_t>, none> checks_; ///< When, and which.
  int64_t now_ms_ = 0;
  uint64_t term_ = 0;
  int64_t led_since_ms_ = 0; ///< The last election before the clock was started.
  lease_clock clock_;
};

} // namespace kv
