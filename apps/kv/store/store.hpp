#pragma once

#include "apps/kv/store/key_space.hpp"
#include "apps/kv/store/lease_table.hpp"
#include "apps/kv/store/request_check.hpp"

namespace kv {

/// The form of a `store` in a snapshot.
struct stored_store {
  stored_keys keys;
  stored_leases leases;
  uint64_t bytes_max = UINT64_MAX;
  lease_clock clock{};
};

/// The state of the replicated actor: the keys with their history, and the leases. It depends on no
/// clock and no actor, so the same commands always produce the same state. A request makes one
/// revision, or none if it changes no key.
class store {
public:
  store() = default;
  explicit store(stored_store stored);
  [[nodiscard]] stored_store to_stored() const;

  [[nodiscard]] const key_space& keys() const noexcept { return keys_; }
  [[nodiscard]] const lease_table& leases() const noexcept { return leases_; }

  /// The size that counts against the limit of `set_bytes_max`.
  [[nodiscard]] uint64_t bytes() const noexcept {
    return keys_.bytes() + (has_rules_2() ? leases_.size() * record_overhead_bytes : 0);
  }
  [[nodiscard]] bool is_full() const noexcept { return bytes() > bytes_max_; }

  /// Whether version 2 of the rules applies, in which leases have a clock that pauses, and count
  /// against the size limit.
  [[nodiscard]] bool has_rules_2() const noexcept { return leases_.clock().election_ms != 0; }
  void adopt_rules_2(const command_time& now, int64_t election_ms) {
    leases_.advance(now);
    leases_.start_clock(std::max<int64_t>(election_ms, 1));
  }
  /// See `key_space::skip_revisions`. Under version 1 of the rules, a restored store may have
  /// accepted writes before this call.
  void skip_revisions(const command_time& now) { keys_.skip_revisions(now.ms, !has_rules_2()); }

  // These requests are refused if the records in their answers might exceed `answer_bytes_max`.
  [[nodiscard]] range_answer range(const range_query& query,
                                   uint64_t answer_bytes_max = UINT64_MAX) const;
  put_answer put(const command_time& now, put_request request,
                 uint64_t answer_bytes_max = UINT64_MAX);
  erase_answer erase(const command_time& now, const erase_request& request,
                     uint64_t answer_bytes_max = UINT64_MAX);
  transaction_answer run(const command_time& now, transaction request,
                         uint64_t answer_bytes_max = UINT64_MAX,
                         size_t list_limit = operations_max);

  store_error compact(int64_t revision) { return keys_.compact(revision); }

  store_error grant(const command_time& now, int64_t id, int64_t ttl_s);
  store_error revoke(const command_time& now, int64_t id);
  /// @returns the lease's TTL in seconds, or nothing if there is no such lease.
  std::optional<int64_t> renew(const command_time& now, int64_t id);
  /// Updates the time of the leases, for commands that only read a lease's remaining TTL.
  void advance(const command_time& now) { leases_.advance(now); }
  /// Deletes expired leases and their keys. One call handles a limited number of leases, so that no
  /// command takes long.
  /// @returns whether more leases may have expired.
  bool expire_leases(const command_time& now);

  /// Puts and new leases are refused while `bytes()` exceeds the limit.
  void set_bytes_max(uint64_t limit) noexcept { bytes_max_ = limit; }
  bool prune_history(const history_limits& limits) { return keys_.prune_history(limits); }

private:
  /// For each transaction that will run, whether its conditions hold. A transaction comes before
  /// those nested in it.
  using branches = std::vector<bool>;

  [[nodiscard]] store_error check_lease(const put_request& request) const;
  [[nodiscard]] store_error check_key_exists(const put_request& request) const;
  [[nodiscard]] bool holds(const condition& compare) const;
  /// Evaluates all conditions before any operation runs, so they all see the same state.
  void choose_branches(const transaction& request, branches& chosen) const;
  [[nodiscard]] store_error check_chosen(const transaction& request, const branches& chosen) const;
  // These functions subtract the size of the answer from `bytes_left`, or fail if it doesn't fit.
  [[nodiscard]] store_error reserve_answer(const range_query& request, uint64_t& bytes_left) const;
  [[nodiscard]] store_error reserve_answer(const put_request& request, uint64_t& bytes_left) const;
  [[nodiscard]] store_error reserve_answer(const erase_request& request,
                                           uint64_t& bytes_left) const;
  [[nodiscard]] store_error reserve_answer(const transaction& request, const branches& chosen,
                                           uint64_t bytes_left) const;

  put_answer apply_put(put_request request);
  erase_answer apply_erase(const erase_request& request);
  transaction_answer apply_transaction(transaction request, branches::const_iterator& next_branch);
  operation_answer apply_operation(operation op, branches::const_iterator& next_branch);
  void delete_lease(int64_t id);

  key_space keys_;
  lease_table leases_;
  uint64_t bytes_max_ = UINT64_MAX;
};

} // namespace kv
