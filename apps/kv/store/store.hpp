#pragma once

#include "apps/kv/store/key_space.hpp"
#include "apps/kv/store/lease_table.hpp"
#include "apps/kv/store/operations.hpp"

namespace kv {

struct stored_store {
  stored_keys keys;
  stored_leases leases;
  uint64_t bytes_max = UINT64_MAX;
  lease_clock clock{};
};

/// What the replicated actor holds: keys with their history, and leases. It knows no clock and no
/// actor, so that equal commands make equal stores. Each command makes one revision, or none if it
/// changes no key.
class store {
public:
  store() = default;
  explicit store(stored_store from);
  [[nodiscard]] stored_store parts() const;

  [[nodiscard]] const key_space& keys() const noexcept { return keys_; }
  [[nodiscard]] const lease_table& leases() const noexcept { return leases_; }

  /// What counts against the size limit.
  [[nodiscard]] uint64_t bytes() const noexcept {
    return keys_.bytes() + (has_rules_2() ? leases_.size() * record_overhead_bytes : 0);
  }
  [[nodiscard]] bool is_full() const noexcept { return bytes() > bytes_max_; }

  /// Version 2 of the rules: the leases have a clock, and take space.
  [[nodiscard]] bool has_rules_2() const noexcept { return leases_.clock().election_ms != 0; }
  void adopt_rules_2(const moment& now, int64_t election_ms) {
    leases_.advance(now);
    leases_.start_clock(std::max<int64_t>(election_ms, 1));
  }
  /// By version 1 of the rules, a restored store serves before it has skipped.
  void skip_revisions(const moment& now) { keys_.skip_revisions(now.ms, !has_rules_2()); }

  // These are refused if the records in their answers might have more than `answer_max` bytes.
  [[nodiscard]] range_answer range(const range_query& query,
                                   uint64_t answer_max = UINT64_MAX) const;
  put_answer put(const moment& now, put_request x, uint64_t answer_max = UINT64_MAX);
  erase_answer erase(const moment& now, const erase_request& x, uint64_t answer_max = UINT64_MAX);
  transaction_answer run(const moment& now, transaction x, uint64_t answer_max = UINT64_MAX);

  fault compact(int64_t revision) { return keys_.compact(revision); }

  fault grant(const moment& now, int64_t id, int64_t ttl_s);
  fault revoke(const moment& now, int64_t id);
  /// @returns its time in seconds, or none if there is no such lease.
  std::optional<int64_t> renew(const moment& now, int64_t id);
  /// What time it is, for who asks how much of a lease is left.
  void advance(const moment& now) { leases_.advance(now); }
  /// Ends leases whose time is over: a few, so that no command takes long.
  /// @returns whether there are more.
  bool end_leases(const moment& now);

  /// Puts and new leases are refused while the keys take more.
  void set_bytes_max(uint64_t x) noexcept { bytes_max_ = x; }
  bool forget(const history_limits& limits) { return keys_.forget(limits); }

private:
  /// Which branch of each transaction runs, an outer one before those in it.
  using branches = std::vector<bool>;

  [[nodiscard]] fault check_lease(const put_request& x) const;
  [[nodiscard]] fault check_old(const put_request& x) const;
  [[nodiscard]] bool holds(const condition& x) const;
  /// All conditions see the store as it was before.
  void choose(const transaction& x, branches& chosen) const;
  [[nodiscard]] fault check_chosen(const transaction& x, const branches& chosen) const;
  // These take the size of the answer from `room`, or refuse it.
  [[nodiscard]] fault fit(const range_query& x, uint64_t& room) const;
  [[nodiscard]] fault fit(const put_request& x, uint64_t& room) const;
  [[nodiscard]] fault fit(const erase_request& x, uint64_t& room) const;
  [[nodiscard]] fault fit(const transaction& x, const branches& chosen, uint64_t room) const;

  put_answer do_put(put_request x);
  erase_answer do_erase(const erase_request& x);
  transaction_answer do_all(transaction x, branches::const_iterator& succeeds);
  operation_answer do_one(operation x, branches::const_iterator& succeeds);
  void end_lease(int64_t id);

  key_space keys_;
  lease_table leases_;
  uint64_t bytes_max_ = UINT64_MAX;
};

} // namespace kv
