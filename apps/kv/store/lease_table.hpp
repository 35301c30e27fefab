#pragma once

#include "apps/kv/store/store_error.hpp"

#include <caucus/shared_map.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace kv {

/// The time and the term of a command's log entry, which are the same on all replicas.
struct command_time {
  int64_t ms = 0;
  uint64_t term = 0;
};

struct lease {
  int64_t ttl_s = 0;
  int64_t renewed_ms = 0;
  int64_t check_at_ms = 0; ///< When `next_expired` examines this lease next.

  friend bool operator==(const lease&, const lease&) = default;
};

/// The form of a `lease_table` in a snapshot. The keys of a lease are restored from the records.
struct stored_leases {
  caucus::shared_map<int64_t, lease> leases;
  int64_t now_ms = 0;
  uint64_t term = 0;
  int64_t elected_ms = 0;
};

/// Stops the time of leases while the group has no leader. All times in a `lease` refer to this
/// clock, which is the log's time minus the pauses.
struct lease_clock {
  int64_t election_ms = 0; ///< The election timeout. 0 means that the clock never pauses.
  int64_t paused_ms = 0;   ///< The total length of all pauses.
  int64_t resumed_ms = 0;  ///< When the last pause ended.
};

/// The leases and the keys that are attached to them. Clients can't renew a lease while there is no
/// leader. Once the `lease_clock` is started, that time doesn't count, and clients get a grace
/// period afterwards. Before that, every election resets each lease to its full TTL.
class lease_table {
public:
  lease_table() = default;
  explicit lease_table(stored_leases stored, const lease_clock& clock = {});
  [[nodiscard]] stored_leases to_stored() const;

  [[nodiscard]] const lease_clock& clock() const noexcept { return clock_; }
  /// From now on, the caller must call `advance` by `next_check_ms`. A much longer gap between two
  /// commands counts as a pause.
  void start_clock(int64_t election_ms) noexcept { clock_.election_ms = election_ms; }

  /// Sets the current time. Call it at the start of each command.
  void advance(const command_time& now);

  store_error grant(int64_t id, int64_t ttl_s);
  /// @returns false if there is no such lease.
  bool renew(int64_t id);
  void remove(int64_t id);
  [[nodiscard]] size_t size() const noexcept { return leases_.size(); }
  [[nodiscard]] bool contains(int64_t id) const { return leases_.contains(id); }
  [[nodiscard]] std::optional<lease> find(int64_t id) const;
  /// Returns 0 if the lease has expired.
  [[nodiscard]] int64_t remaining_ms(const lease& entry) const;
  [[nodiscard]] std::vector<int64_t> ids() const;

  void attach(int64_t id, const std::string& key);
  void detach(int64_t id, const std::string& key);
  [[nodiscard]] std::vector<std::string> keys_of(int64_t id) const;

  /// Returns the id of an expired lease, if there is any. The caller removes the lease.
  std::optional<int64_t> next_expired();
  /// The log time at which to call `next_expired` again. Empty if there are no leases.
  [[nodiscard]] std::optional<int64_t> next_check_ms() const;

private:
  /// The value type for using a `shared_map` as a set.
  struct none {
    friend bool operator==(none, none) = default;
  };

  [[nodiscard]] int64_t expiry_ms(const lease& entry) const;
  /// The longest interval between two commands while there are leases and a leader.
  [[nodiscard]] int64_t heartbeat_ms() const noexcept { return clock_.election_ms / 2; }

  caucus::shared_map<int64_t, lease> leases_;
  /// Pairs of a lease's id and an attached key.
  caucus::shared_map<std::pair<int64_t, std::string>, none> keys_;
  /// Pairs of a lease's `check_at_ms` and its id.
  caucus::shared_map<std::pair<int64_t, int64_t>, none> checks_;
  int64_t now_ms_ = 0;
  uint64_t term_ = 0;
  int64_t elected_ms_ = 0; ///< The time of the last election before the clock was started.
  lease_clock clock_;
};

} // namespace kv
