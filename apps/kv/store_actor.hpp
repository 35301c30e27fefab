#pragma once

// The store as a replicated actor. The rest of the program connects clients to this actor.

#include "apps/kv/store/messages.hpp"

#include <caucus/effects.hpp>
#include <caucus/replicated.hpp>

#include <map>

namespace kv {

/// The answer to a request about one lease, and to a compaction.
struct lease_answer {
  store_error error = store_error::none;
  int64_t revision = 0;
  int64_t id = 0;
  int64_t ttl_s = -1;    ///< The remaining TTL, or -1 if there is no such lease.
  int64_t granted_s = 0; ///< The TTL with which the lease was granted.
  std::vector<std::string> keys{};
};

template <class F>
auto inspect(F& f, lease_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(
    f, "lease_answer", field("refused", x.error), field("revision", x.revision), field("id", x.id),
    field("ttl_s", x.ttl_s), field("granted_s", x.granted_s), field("keys", x.keys));
}

// Answers to queries never leave their node, so their fields can change without a new version.

struct leases_answer {
  int64_t revision = 0;
  std::vector<int64_t> ids{};
  store_error error = store_error::none;
};

template <class F>
auto inspect(F& f, leases_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "leases_answer", field("revision", x.revision),
                              field("ids", x.ids), field("refused", x.error));
}

/// The store's size and history limits. They are replicated, so the last command that sets them
/// applies to all nodes.
struct store_limits {
  uint64_t bytes_max = uint64_t{2} << 30;          ///< For the current keys and values.
  uint64_t history_bytes_max = uint64_t{64} << 20; ///< For replaced and deleted records.
  int64_t history_ms = 300'000;
};

template <class F>
auto inspect(F& f, store_limits& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "store_limits", field("bytes_max", x.bytes_max),
                              field("history_bytes_max", x.history_bytes_max),
                              field("history_ms", x.history_ms));
}

/// The command that switches the store to version 2 of the rules (docs/reference/store.md). Earlier
/// log entries are executed by version 1, which is all that older nodes know. The command is sent
/// again when one of its fields changes.
struct adopt_rules {
  /// Identifies the cluster's founding. If it differs from the stored one, the store was restored.
  uint64_t founding = 0;
  /// Whether the store was restored. Needed under version 1 of the rules, which stores no founding.
  bool is_restored = false;
  int64_t election_ms = 0;
};

template <class F>
auto inspect(F& f, adopt_rules& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "adopt_rules", field("founding", x.founding),
                              field("is_restored", x.is_restored),
                              field("election_ms", x.election_ms));
}

/// Both fields are 0 until the store adopts version 2 of the rules.
struct store_identity {
  uint64_t id = 0; ///< A random number that clients see as `cluster_id`.
  uint64_t founding = 0;
};

template <class F>
auto inspect(F& f, store_identity& x) {
  return caucus::versioned<1>(f, "store_identity", caucus::field("id", x.id),
                              caucus::field("founding", x.founding));
}

/// The store's status, and the addresses at which its nodes serve clients.
struct store_about {
  int64_t revision = 0;
  int64_t compacted = 0; ///< The oldest revision that can be read.
  uint64_t keys = 0;
  uint64_t bytes = 0; ///< The size of all keys, values and leases.
  uint64_t history_bytes = 0;
  store_limits limits{};
  /// HOST:PORT by node id; see also `grpc_address_id`.
  std::map<uint64_t, std::string> addresses{};
  store_identity identity{};
  int64_t election_ms = 0;
  bool has_garbage = false; ///< Whether some compacted revisions aren't freed yet.

  [[nodiscard]] bool has_rules_2() const noexcept { return identity.id != 0; }
  [[nodiscard]] bool is_full() const noexcept { return bytes > limits.bytes_max; }
};

template <class F>
auto inspect(F& f, store_about& x) {
  using caucus::field;
  return caucus::versioned<1>(
    f, "store_about", field("revision", x.revision), field("compacted", x.compacted),
    field("keys", x.keys), field("bytes", x.bytes), field("history_bytes", x.history_bytes),
    field("limits", x.limits), field("addresses", x.addresses), field("identity", x.identity),
    field("election_ms", x.election_ms), field("has_garbage", x.has_garbage));
}

/// A batch of changes from a given revision on, for the watches of this node.
struct changes_answer {
  int64_t revision = 0;  ///< The store's current revision.
  int64_t compacted = 0; ///< A new watch can't start before this revision.
  std::vector<std::pair<int64_t, std::vector<change>>> changes{};
  int64_t oldest = 0; ///< The oldest revision that open watches can still get.
  int64_t history_ms = store_limits{}.history_ms;

  /// The revision up to which this answer is complete.
  [[nodiscard]] int64_t last_revision() const {
    return changes.empty() ? revision : changes.back().first;
  }
};

template <class F>
auto inspect(F& f, change& x) {
  return caucus::spelling::each(f, x.before, x.after);
}

template <class F>
auto inspect(F& f, changes_answer& x) {
  return caucus::spelling::each(f, x.revision, x.compacted, x.changes, x.oldest, x.history_ms);
}

} // namespace kv

CAF_BEGIN_TYPE_ID_BLOCK(kv, caf::first_custom_type_id)
CAF_ADD_TYPE_ID(kv, (kv::range_query))
CAF_ADD_TYPE_ID(kv, (kv::range_answer))
CAF_ADD_TYPE_ID(kv, (kv::put_request))
CAF_ADD_TYPE_ID(kv, (kv::put_answer))
CAF_ADD_TYPE_ID(kv, (kv::erase_request))
CAF_ADD_TYPE_ID(kv, (kv::erase_answer))
CAF_ADD_TYPE_ID(kv, (kv::transaction))
CAF_ADD_TYPE_ID(kv, (kv::transaction_answer))
CAF_ADD_TYPE_ID(kv, (kv::lease_answer))
CAF_ADD_TYPE_ID(kv, (kv::leases_answer))
CAF_ADD_TYPE_ID(kv, (kv::store_limits))
CAF_ADD_TYPE_ID(kv, (kv::changes_answer))
CAF_ADD_TYPE_ID(kv, (kv::store_about))
CAF_ADD_ATOM(kv, kv, compact_atom, "compact")
CAF_ADD_ATOM(kv, kv, grant_atom, "grant")
CAF_ADD_ATOM(kv, kv, revoke_atom, "revoke")
CAF_ADD_ATOM(kv, kv, renew_atom, "renew")
CAF_ADD_ATOM(kv, kv, lease_atom, "lease")
CAF_ADD_ATOM(kv, kv, leases_atom, "leases")
CAF_ADD_ATOM(kv, kv, changes_atom, "changes")
CAF_ADD_ATOM(kv, kv, tidy_atom, "tidy")
CAF_ADD_ATOM(kv, kv, about_atom, "about")
CAF_ADD_ATOM(kv, kv, announce_atom, "announce")
CAF_ADD_TYPE_ID(kv, (kv::adopt_rules))
CAF_ADD_ATOM(kv, kv, within_atom, "within")
CAF_END_TYPE_ID_BLOCK(kv)

namespace kv {

using store_actor = caucus::interface<
  caf::result<range_answer>(range_query), caf::result<put_answer>(put_request),
  caf::result<erase_answer>(erase_request), caf::result<transaction_answer>(transaction),
  caf::result<lease_answer>(compact_atom, int64_t),
  // The lease's id (0 lets the store choose) and its TTL in seconds.
  caf::result<lease_answer>(grant_atom, int64_t, int64_t),
  caf::result<lease_answer>(revoke_atom, int64_t), caf::result<lease_answer>(renew_atom, int64_t),
  caf::result<lease_answer>(lease_atom, int64_t), caf::result<leases_answer>(leases_atom),
  caf::result<changes_answer>(changes_atom, int64_t), caf::result<void>(store_limits),
  caf::result<void>(tidy_atom), caf::result<store_about>(about_atom),
  caf::result<void>(announce_atom, uint64_t, std::string), // A node's id and its client address.
  caf::result<void>(adopt_rules),
  // Variants of the requests above that are refused if the answer exceeds the given number of
  // bytes. Older nodes don't know these commands, so they may be sent only after `adopt_rules`. For
  // `lease_atom`, a limit of 0 omits the lease's keys.
  caf::result<range_answer>(within_atom, uint64_t, range_query),
  caf::result<leases_answer>(within_atom, uint64_t, leases_atom),
  caf::result<put_answer>(within_atom, uint64_t, put_request),
  caf::result<erase_answer>(within_atom, uint64_t, erase_request),
  caf::result<transaction_answer>(within_atom, uint64_t, transaction),
  caf::result<lease_answer>(within_atom, uint64_t, lease_atom, int64_t)>;

/// The replicated actor's state and handlers: the store, its limits, and the timer that expires
/// leases and prunes the history.
class store_state {
public:
  store_state() { content_.set_bytes_max(limits_.bytes_max); }

  range_answer operator()(const range_query& request) const { return content_.range(request); }
  put_answer operator()(caucus::effects& effects, put_request request) {
    return (*this)(effects, within_atom_v, UINT64_MAX, std::move(request));
  }
  erase_answer operator()(caucus::effects& effects, const erase_request& request) {
    return (*this)(effects, within_atom_v, UINT64_MAX, request);
  }
  transaction_answer operator()(caucus::effects& effects, transaction request) {
    return (*this)(effects, within_atom_v, UINT64_MAX, std::move(request));
  }
  lease_answer operator()(caucus::effects& effects, compact_atom, int64_t revision);

  range_answer operator()(within_atom, uint64_t bytes, const range_query& request) const {
    return content_.range(request, bytes);
  }
  put_answer operator()(caucus::effects& effects, within_atom, uint64_t bytes, put_request request);
  erase_answer operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                          const erase_request& request);
  transaction_answer operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                                transaction request);

  lease_answer operator()(caucus::effects& effects, grant_atom, int64_t id, int64_t ttl_s);
  lease_answer operator()(const caucus::context& context, revoke_atom, int64_t id);
  lease_answer operator()(const caucus::context& context, renew_atom, int64_t id);
  /// This read is a command, because only commands know the log's time.
  lease_answer operator()(const caucus::context& context, lease_atom, int64_t id) {
    return (*this)(context, within_atom_v, UINT64_MAX, lease_atom_v, id);
  }
  lease_answer operator()(const caucus::context& context, within_atom, uint64_t bytes, lease_atom,
                          int64_t id);
  leases_answer operator()(leases_atom) const {
    return (*this)(within_atom_v, UINT64_MAX, leases_atom_v);
  }
  leases_answer operator()(within_atom, uint64_t bytes, leases_atom) const;

  changes_answer operator()(changes_atom, int64_t first_revision) const;
  void operator()(caucus::effects& effects, const store_limits& limits);
  void operator()(caucus::effects& effects, const adopt_rules& rules);
  void operator()(caucus::effects& effects, tidy_atom);

  store_about operator()(about_atom) const;
  void operator()(announce_atom, uint64_t node, std::string address);

  /// Returns a summary in JSON for the group's status.
  [[nodiscard]] std::string describe() const;

  template <class F>
  friend auto inspect(F& f, store_state& x) {
    using caucus::field;
    return caucus::versioned_when<2>(
      f, "store_state", x.content_.has_rules_2(),
      std::tuple{field("content", x.content_), field("limits", x.limits_), field("timer", x.timer_),
                 field("timer_ms", x.timer_ms_), field("addresses", x.addresses_),
                 field("last_lease", x.last_lease_)},
      caucus::since<2>("identity", x.identity_), caucus::since<2>("forgot_ms", x.last_pruned_ms_));
  }

private:
  /// Prunes a few revisions of the history, or many if `is_large_batch` is set. Each put, delete
  /// and transaction calls this. Under version 2 of the rules, the timer prunes the rest.
  void prune_history(caucus::effects& effects, bool is_large_batch = false);
  /// Schedules the timer for this log time, unless it is already due earlier.
  void set_timer(caucus::effects& effects, std::optional<int64_t> due_ms);
  [[nodiscard]] lease_answer lease_status(int64_t id, store_error error = store_error::none) const;

  store content_;
  store_limits limits_;
  uint64_t timer_ = 0;
  int64_t timer_ms_ = 0; ///< When the timer is due, or 0 if it isn't set.
  std::map<uint64_t, std::string> addresses_;
  int64_t last_lease_ = 0; ///< The last lease id that the store generated.
  store_identity identity_;
  /// When a revision was last pruned. Only set under version 2 of the rules.
  int64_t last_pruned_ms_ = 0;
};

inline auto make_store() { return caucus::replicated<store_actor, store_state>().by_class(); }

} // namespace kv
