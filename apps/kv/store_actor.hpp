#pragma once

// The store as a replicated actor: all else here is how programs and people talk to it.

#include "apps/kv/store/messages.hpp"

#include <caucus/effects.hpp>
#include <caucus/replicated.hpp>

#include <map>

namespace kv {

/// What is asked of a lease, and what it answers.
struct lease_answer {
  fault refused = fault::none;
  int64_t revision = 0;
  int64_t id = 0;
  int64_t ttl_s = -1;    ///< What is left of it; -1: there is no such lease.
  int64_t granted_s = 0; ///< All of it.
  std::vector<std::string> keys{};
};

template <class F>
auto inspect(F& f, lease_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "lease_answer", field("refused", x.refused),
                              field("revision", x.revision), field("id", x.id),
                              field("ttl_s", x.ttl_s), field("granted_s", x.granted_s),
                              field("keys", x.keys));
}

// Answers to queries never leave their node, so they change without a version.

struct leases_answer {
  int64_t revision = 0;
  std::vector<int64_t> ids{};
  fault refused = fault::none;
};

template <class F>
auto inspect(F& f, leases_answer& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "leases_answer", field("revision", x.revision),
                              field("ids", x.ids), field("refused", x.refused));
}

/// How much the store keeps. Equal on all replicas: the newest command that says it counts.
struct store_limits {
  uint64_t bytes_max = uint64_t{2} << 30;          ///< Of keys and values.
  uint64_t history_bytes_max = uint64_t{64} << 20; ///< Of what was replaced or deleted.
  int64_t history_ms = 300'000;
};

template <class F>
auto inspect(F& f, store_limits& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "store_limits", field("bytes_max", x.bytes_max),
                              field("history_bytes_max", x.history_bytes_max),
                              field("history_ms", x.history_ms));
}

/// The command that switches to version 2 of the rules (docs/reference/store.md). Entries before it
/// are executed by version 1, which older nodes have. It is repeated when one of its fields
/// changes.
struct adopt_rules {
  uint64_t founding = 0;    ///< Of the cluster. Another one than before: the store was restored.
  bool is_restored = false; ///< Decides that for a store whose rules are still of version 1.
  int64_t election_ms = 0;
};

template <class F>
auto inspect(F& f, adopt_rules& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "adopt_rules", field("founding", x.founding),
                              field("is_restored", x.is_restored),
                              field("election_ms", x.election_ms));
}

/// All 0 until the rules are of version 2.
struct store_identity {
  uint64_t id = 0; ///< Random; clients see it as `cluster_id`.
  uint64_t founding = 0;
};

template <class F>
auto inspect(F& f, store_identity& x) {
  return caucus::versioned<1>(f, "store_identity", caucus::field("id", x.id),
                              caucus::field("founding", x.founding));
}

/// How the store is, and where its nodes serve their clients.
struct store_about {
  int64_t revision = 0;
  int64_t compacted = 0; ///< The oldest revision that can be read.
  uint64_t keys = 0;
  uint64_t bytes = 0; ///< Of keys, values and leases.
  uint64_t history_bytes = 0;
  store_limits limits{};
  std::map<uint64_t, std::string> addresses{}; ///< HOST:PORT, by node.
  store_identity identity{};
  int64_t election_ms = 0;
  bool has_garbage = false; ///< Compacted revisions aren't freed yet.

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

/// What has changed since a revision, for the watches of this node.
struct changes_answer {
  int64_t revision = 0;  ///< The store's, now.
  int64_t compacted = 0; ///< No new watch can begin before this revision.
  std::vector<std::pair<int64_t, std::vector<change>>> changes{};
  int64_t oldest = 0; ///< Open watches still get the changes from this revision on.
  int64_t history_ms = store_limits{}.history_ms;

  /// The answer has all changes up to this revision.
  [[nodiscard]] int64_t through() const {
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
  caf::result<lease_answer>(grant_atom, int64_t, int64_t), // Id (0: any) and seconds.
  caf::result<lease_answer>(revoke_atom, int64_t), caf::result<lease_answer>(renew_atom, int64_t),
  caf::result<lease_answer>(lease_atom, int64_t), caf::result<leases_answer>(leases_atom),
  caf::result<changes_answer>(changes_atom, int64_t), caf::result<void>(store_limits),
  caf::result<void>(tidy_atom), caf::result<store_about>(about_atom),
  caf::result<void>(announce_atom, uint64_t, std::string), // A node, and its clients' address.
  caf::result<void>(adopt_rules),
  // The same requests, refused if the answer has more than so many bytes. Older nodes don't know
  // these commands, so they wait for `adopt_rules`.
  caf::result<range_answer>(within_atom, uint64_t, range_query),
  caf::result<leases_answer>(within_atom, uint64_t, leases_atom),
  caf::result<put_answer>(within_atom, uint64_t, put_request),
  caf::result<erase_answer>(within_atom, uint64_t, erase_request),
  caf::result<transaction_answer>(within_atom, uint64_t, transaction),
  caf::result<lease_answer>(within_atom, uint64_t, lease_atom, int64_t)>; // 0 bytes: without keys.

/// The store, its limits, and the timer that ends leases and frees the history.
class store_state {
public:
  store_state() { content_.set_bytes_max(limits_.bytes_max); }

  range_answer operator()(const range_query& x) const { return content_.range(x); }
  put_answer operator()(caucus::effects& out, put_request x) {
    return (*this)(out, within_atom_v, UINT64_MAX, std::move(x));
  }
  erase_answer operator()(caucus::effects& out, const erase_request& x) {
    return (*this)(out, within_atom_v, UINT64_MAX, x);
  }
  transaction_answer operator()(caucus::effects& out, transaction x) {
    return (*this)(out, within_atom_v, UINT64_MAX, std::move(x));
  }
  lease_answer operator()(caucus::effects& out, compact_atom, int64_t revision);

  range_answer operator()(within_atom, uint64_t bytes, const range_query& x) const {
    return content_.range(x, bytes);
  }
  put_answer operator()(caucus::effects& out, within_atom, uint64_t bytes, put_request x);
  erase_answer operator()(caucus::effects& out, within_atom, uint64_t bytes,
                          const erase_request& x);
  transaction_answer operator()(caucus::effects& out, within_atom, uint64_t bytes, transaction x);

  lease_answer operator()(caucus::effects& out, grant_atom, int64_t id, int64_t ttl_s);
  lease_answer operator()(const caucus::context& now, revoke_atom, int64_t id);
  lease_answer operator()(const caucus::context& now, renew_atom, int64_t id);
  /// A command, since only commands know what time it is.
  lease_answer operator()(const caucus::context& now, lease_atom, int64_t id) {
    return (*this)(now, within_atom_v, UINT64_MAX, lease_atom_v, id);
  }
  lease_answer operator()(const caucus::context& now, within_atom, uint64_t bytes, lease_atom,
                          int64_t id);
  leases_answer operator()(leases_atom) const {
    return (*this)(within_atom_v, UINT64_MAX, leases_atom_v);
  }
  leases_answer operator()(within_atom, uint64_t bytes, leases_atom) const;

  changes_answer operator()(changes_atom, int64_t first_revision) const;
  void operator()(caucus::effects& out, const store_limits& x);
  void operator()(caucus::effects& out, const adopt_rules& x);
  void operator()(caucus::effects& out, tidy_atom);

  store_about operator()(about_atom) const;
  void operator()(announce_atom, uint64_t node, std::string address);

  /// For `status`.
  [[nodiscard]] std::string describe() const;

  template <class F>
  friend auto inspect(F& f, store_state& x) {
    using caucus::field;
    return caucus::versioned_when<2>(
      f, "store_state", x.content_.has_rules_2(),
      std::tuple{field("content", x.content_), field("limits", x.limits_), field("timer", x.timer_),
                 field("timer_ms", x.timer_ms_), field("addresses", x.addresses_),
                 field("last_lease", x.last_lease_)},
      caucus::since<2>("identity", x.identity_), caucus::since<2>("forgot_ms", x.forgot_ms_));
  }

private:
  /// Frees some of the history, as each change does. With version 2 of the rules, the timer frees
  /// the rest.
  void forget(caucus::effects& out, bool is_thorough = false);
  /// Makes the timer go off at this time of the log, unless it does sooner.
  void set_timer(caucus::effects& out, std::optional<int64_t> due_ms);
  [[nodiscard]] lease_answer answer(int64_t id, fault refused = fault::none) const;

  store content_;
  store_limits limits_;
  uint64_t timer_ = 0;
  int64_t timer_ms_ = 0; ///< When it goes off; 0: there is none.
  std::map<uint64_t, std::string> addresses_;
  int64_t last_lease_ = 0; ///< The last id that was chosen here.
  store_identity identity_;
  int64_t forgot_ms_ = 0; ///< When a revision was last forgotten, by version 2 of the rules.
};

inline auto make_store() { return caucus::replicated<store_actor, store_state>().by_class(); }

} // namespace kv
