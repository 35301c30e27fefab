#pragma once

// The commands and answers of the store's actor, other than those about keys and users.

#include "apps/kv/access/access_messages.hpp"
#include "apps/kv/cluster_records.hpp"
#include "apps/kv/store/messages.hpp"
#include "apps/kv/store_limits.hpp"

#include <algorithm>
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

/// The answer to a command that changes no key.
struct change_answer {
  store_error error = store_error::none;
  int64_t revision = 0;
};

template <class F>
auto inspect(F& f, change_answer& x) {
  return caucus::versioned<1>(f, "change_answer", caucus::field("refused", x.error),
                              caucus::field("revision", x.revision));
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

template <class F>
auto inspect(F& f, store_limits& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "store_limits", field("bytes_max", x.bytes_max),
                              field("history_bytes_max", x.history_bytes_max),
                              field("history_ms", x.history_ms));
}

/// The command that switches the store to version 2 of the rules (docs/store/reference.md). Earlier
/// log entries are executed by version 1. The command is sent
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
  bool has_rules_3 = false;
  std::map<uint64_t, member_record> members{};
  std::vector<raised_alarm> alarms{};
  int64_t history_revisions = 0; ///< How many revisions the history keeps, or 0 for any number.

  [[nodiscard]] bool is_full() const noexcept { return bytes > limits.bytes_max; }
  /// The raised alarms, and NOSPACE in the name of `this_member` while the store is full.
  [[nodiscard]] std::vector<raised_alarm> active_alarms(uint64_t this_member) const {
    auto active = alarms;
    const raised_alarm full{this_member, alarm_type::no_space};
    if (is_full() && std::find(active.begin(), active.end(), full) == active.end())
      active.push_back(full);
    return active;
  }
};

template <class F>
auto inspect(F& f, store_about& x) {
  using caucus::field;
  return caucus::versioned<1>(
    f, "store_about", field("revision", x.revision), field("compacted", x.compacted),
    field("keys", x.keys), field("bytes", x.bytes), field("history_bytes", x.history_bytes),
    field("limits", x.limits), field("addresses", x.addresses), field("identity", x.identity),
    field("election_ms", x.election_ms), field("has_garbage", x.has_garbage),
    field("has_rules_3", x.has_rules_3), field("members", x.members), field("alarms", x.alarms),
    field("history_revisions", x.history_revisions));
}

/// A batch of changes from a given revision on, for the watches of this node.
struct changes_answer {
  int64_t revision = 0;  ///< The store's current revision.
  int64_t compacted = 0; ///< A new watch can't start before this revision.
  std::vector<std::pair<int64_t, std::vector<change>>> changes{};
  int64_t oldest = 0; ///< The oldest revision that open watches can still get.
  int64_t history_ms = store_limits{}.history_ms;
  /// Whether `access` is set, which it is if the rules are newer than the generation in the query.
  bool has_access = false;
  access_rules access{};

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
  return caucus::spelling::each(f, x.revision, x.compacted, x.changes, x.oldest, x.history_ms,
                                x.has_access, x.access);
}

} // namespace kv
